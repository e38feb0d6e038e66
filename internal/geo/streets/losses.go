package streets

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/formats/flaw"
)

// losses counts what a reader has dropped or guessed, for the file's one note about that.
type losses struct {
	// clauses are the finished parts of the note.
	clauses []string
	// closed counts the roads that a capacity, lanes or a speed of 0 closes.
	closed int
	// reversible counts the roads that are left out because their direction changes by the hour.
	reversible int
	// conditional counts the roads with a rule that holds only at times.
	conditional int
	// doubted counts the roads that have a value which is not understood.
	doubted int
	// isDoubted is set once the current road has been counted in doubted.
	isDoubted bool
	// doubtedKeys lists the keys that have an example.
	doubtedKeys []string
	// examples holds a value that is not understood for each of the first few keys.
	examples []string
}

// losef adds a clause to the note about what was dropped or guessed.
func (b *builder) losef(format string, args ...any) {
	b.losses.clauses = append(b.losses.clauses, fmt.Sprintf(format, args...))
}

// nextObject starts the next way, line or row.
func (b *builder) nextObject() { b.losses.isDoubted = false }

// doubt counts a value that is not understood.
func (b *builder) doubt(key, value string) {
	const mostExamples = 4
	l := &b.losses
	if !l.isDoubted {
		l.isDoubted = true
		l.doubted++
	}
	if len(l.examples) < mostExamples && !slices.Contains(l.doubtedKeys, key) {
		l.doubtedKeys = append(l.doubtedKeys, key)
		l.examples = append(l.examples, key+" "+flaw.Quote(value))
	}
}

// flawsHeading begins the note about what was dropped or guessed, which every real map has.
const flawsHeading = "flaws of the map: "

func (b *builder) noteLosses() {
	l := &b.losses
	if l.closed > 0 {
		b.losef("closed %s with a capacity, lanes or speed of 0", wording.Counted(l.closed, "road"))
	}
	if l.reversible > 0 {
		b.losef("skipped %s", wording.Counted(l.reversible, "reversible road"))
	}
	if l.conditional > 0 {
		b.losef("ignored the conditional rules of %s", wording.Counted(l.conditional, "road"))
	}
	if l.doubted > 0 {
		b.losef("used guesses for %s with unrecognised values, such as %s",
			wording.Counted(l.doubted, "road"), strings.Join(l.examples, ", "))
	}
	if len(l.clauses) > 0 {
		b.notef(flawsHeading+"%s", strings.Join(l.clauses, "; "))
	}
}
