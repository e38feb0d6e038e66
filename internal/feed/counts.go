package feed

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Counts says what has become of a feed's lines. Lines is the sum of Applied, Dropped and Bad.
type Counts struct {
	Lines   int64 `json:"lines"`
	Applied int64 `json:"applied"`
	// Late counts the lines whose time had passed, and Dropped those of them that were left out.
	Late    int64 `json:"late"`
	Dropped int64 `json:"dropped"`
	Bad     int64 `json:"bad"`
	// Skipped counts the lines that the run had from an earlier attempt.
	Skipped int64 `json:"skipped"`
	// Unreached is set if the run ended while lines were waiting for their time.
	Unreached bool `json:"unreached,omitempty"`
}

func (c Counts) String() string {
	text := fmt.Sprintf("%d lines: %d applied, %d late", c.Lines, c.Applied, c.Late)
	if c.Dropped > 0 {
		text += " and dropped"
	}
	if text += fmt.Sprintf(", %d bad", c.Bad); c.Skipped > 0 {
		text += fmt.Sprintf("; the run already had the %d before them", c.Skipped)
	}
	if c.Unreached {
		text += "; others were still waiting for their time"
	}
	return text
}

// The numbers of bad lines and of unused columns that are named.
const maxBadNamed, maxUnusedNamed = 5, 40

// tally counts lines, and names the first that are bad or late.
type tally struct {
	Counts
	host       *Host
	unused     []string
	warnedLate bool
}

func (t *tally) bad(where string, reason any) {
	switch t.Bad++; {
	case t.Bad <= maxBadNamed:
		t.host.say("%s is bad: %.400s", where, fmt.Sprint(reason))
	case t.Bad == maxBadNamed+1:
		t.host.say("further bad lines are only counted")
	}
}

// nameUnused names those of the columns that it has not named before.
func (t *tally) nameUnused(columns []string) {
	var quoted []string
	for _, name := range columns {
		if len(t.unused) < maxUnusedNamed && name != "" && !slices.Contains(t.unused, name) {
			t.unused, quoted = append(t.unused, strings.Clone(name)), append(quoted, fmt.Sprintf("%.40q", name))
		}
	}
	if len(quoted) > 0 {
		t.host.say("columns that are not used: %s", strings.Join(quoted, ", "))
	}
}

// whereIs names a line in a message.
func whereIs(peer string, number int) string {
	if peer == "" {
		return "line " + strconv.Itoa(number)
	}
	return fmt.Sprintf("line %d from %s", number, peer)
}
