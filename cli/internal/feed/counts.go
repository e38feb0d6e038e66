package feed

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/sim"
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
	// Unreached counts the lines that were read and still waited for their time at the end, and
	// FirstUnreached is the time of the first. Unread is set if the source may have had more.
	Unreached      int64    `json:"unreached,omitempty"`
	FirstUnreached sim.Time `json:"first_unreached_ns,omitempty"`
	Unread         bool     `json:"unread,omitempty"`
}

func (c Counts) String() string {
	text := fmt.Sprintf("%d lines: %d applied, %d late", c.Lines, c.Applied, c.Late)
	if c.Dropped > 0 {
		text += " and dropped"
	}
	text += fmt.Sprintf(", %d bad", c.Bad)
	if c.Skipped > 0 {
		text += fmt.Sprintf("; the run had already received the previous %d", c.Skipped)
	}
	if c.Unreached > 0 {
		atLeast := map[bool]string{true: "at least "}[c.Unread]
		text += fmt.Sprintf("; %s%d more were not used, because their time was not reached: the first is for %v",
			atLeast, c.Unreached, c.FirstUnreached)
	}
	return text
}

// addWaiting counts the lines that a stream has not sent.
func (c *Counts) addWaiting(s *stream) {
	if len(s.window) == 0 {
		return
	}
	if c.Unreached == 0 {
		c.FirstUnreached = s.window[max(slices.IndexFunc(s.window, func(e entry) bool { return e.timed }), 0)].at
	}
	c.Unreached += int64(len(s.window))
	c.Unread = c.Unread || (s.isFull() && !s.ended)
}

// The numbers of bad lines and of unused columns that are named.
const maxBadNamed, maxUnusedNamed = 5, 40

// tally counts lines, and names the first that are bad or late.
type tally struct {
	Counts
	host       *Host
	unused     []string
	warnedLate bool
	// named counts the bad lines that have a reason of their own.
	named int
	// said holds the topics of sayOnce.
	said []string
}

// sayOnce says something, unless the topic has come up before.
func (t *tally) sayOnce(topic, format string, args ...any) {
	if !slices.Contains(t.said, topic) {
		t.said = append(t.said, topic)
		t.host.Say(format, args...)
	}
}

// errHeader is the problem of a line whose header lacks a column. That is said once for all lines.
var errHeader = errors.New("its header lacks a column")

func (t *tally) bad(where string, reason any) {
	t.Bad++
	if reason == any(errHeader) {
		return
	}
	switch t.named++; {
	case t.named <= maxBadNamed:
		t.host.Say("%s is bad: %.400s", where, fmt.Sprint(reason))
	case t.named == maxBadNamed+1:
		t.host.Say("further bad lines are only counted")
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
		t.host.Say("columns that are not used: %s", strings.Join(quoted, ", "))
	}
}

// whereIs names a line in a message.
func whereIs(peer string, number int) string {
	if peer == "" {
		return "line " + strconv.Itoa(number)
	}
	return fmt.Sprintf("line %d from %s", number, peer)
}
