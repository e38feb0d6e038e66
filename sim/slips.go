package sim

import (
	"maps"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/internal/base/warning"
)

// This file refuses the calls that do not do what a model's author expects. Setup and handlers go
// on after such a call, because a stored run must keep its meaning.

// runNotes is what the handlers of one process have noted without a Context.
type runNotes struct {
	// readEnd is set once Builder.End has been refused, which keeps its later calls fast.
	readEnd atomic.Bool

	mu sync.Mutex
	// warnings is a set. No text names an entity or a time, so the set stays small, and the union
	// over all processes is the same in any layout.
	warnings map[string]bool
}

func (n *runNotes) refuse(format string, args ...any) {
	n.add(warning.Markf(warning.Refused, "", format, args...))
}

func (n *runNotes) add(line string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.warnings == nil {
		n.warnings = map[string]bool{}
	}
	n.warnings[line] = true
}

// RunWarnings returns, sorted, the warnings about what the model has called since its setup.
func (p *Program) RunWarnings() []string {
	if p.notes == nil {
		return nil
	}
	p.notes.mu.Lock()
	defer p.notes.mu.Unlock()
	return slices.Sorted(maps.Keys(p.notes.warnings))
}

// shouldBeInSetup is mustBeInSetup for the functions that the program of a stored run may call later.
func (b *Builder) shouldBeInSetup(function string) {
	if b.done {
		b.prog.notes.refuse("the model calls %s during the run, where it has no reliable effect: "+
			"call it in setup", function)
	}
}

// refuseIfReplaced refuses a second call of a function of which only the last call counts.
func (b *Builder) refuseIfReplaced(function string, isSet bool) {
	b.shouldBeInSetup(function)
	if isSet && !b.done {
		b.refuse("setup calls %s more than once, but only the last call takes effect: call it once",
			function)
	}
}

// drops reports whether l leaves out a limit that earlier declares.
func (l Limits) drops(earlier Limits) bool {
	if earlier == (Limits{}) {
		return false
	}
	was := reflect.ValueOf(earlier)
	now := reflect.ValueOf(l)
	for i := range now.NumField() {
		if now.Field(i).IsZero() && !was.Field(i).IsZero() {
			return true
		}
	}
	return false
}
