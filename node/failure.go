package node

import (
	"cmp"
	"fmt"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/sim"
)

// Failure is the error of a run whose model broke a rule or panicked.
type Failure struct {
	// Entity is the entity that was handling the event.
	Entity sim.EntityID
	// Kind is the name of the entity's kind.
	Kind string
	// Event is the name of the event.
	Event string
	// Source is the event's sender, or 0 for a phase or a claim.
	Source sim.EntityID
	// Time is the event's simulated time.
	Time sim.Time
	// Where is the model's source line, as file:line, or empty.
	Where string
	// Reason says what happened and what to do.
	Reason string

	// key and seq, together with Time, give the event's position in event order.
	key, seq uint64
	// depth is currentEvent.depth.
	depth uint32
	// hop, if not 0, marks a jump or a use of a tile beyond the margins, which is no fault of the
	// model. The run must roll back and allow for jumps of this length, in metres.
	hop float64
	// name is the entity's name in brackets, after a space, if the model has names.
	name string
	// isOfMachine is set if the handler has panicked with a fault of the machine.
	isOfMachine bool
}

// Is reports whether the failure is a fault of the machine, if target is oserror.ErrMachine.
func (f *Failure) Is(target error) bool { return f.isOfMachine && target == oserror.ErrMachine }

func (f *Failure) Error() string {
	if f.hop > 0 {
		return f.Reason
	}
	at := ""
	if f.Where != "" {
		at = " at " + f.Where
	}
	from := ""
	if f.Source != 0 {
		from = fmt.Sprintf(" from entity %d", f.Source)
	}
	return fmt.Sprintf("%s (in entity %d%s of kind %s, handling event %s%s at simulated time %v%s)",
		f.Reason, f.Entity, f.name, f.Kind, f.Event, from, f.Time, at)
}

// before orders failures by the events that caused them, so that the same one is reported for any
// number of regions and workers. Within one time, the depth counts before the event order. An event
// that comes after a failure can therefore cause no earlier failure, and need not run.
func (f *Failure) before(o *Failure) bool {
	return cmp.Or(
		cmp.Compare(f.Time, o.Time), cmp.Compare(f.depth, o.depth),
		cmp.Compare(f.key, o.key), cmp.Compare(f.seq, o.seq),
	) < 0
}

// precedes reports whether f is earlier than any failure of event m, which entity e is to handle.
func (f *Failure) precedes(m *sim.Message, e *entity) bool {
	later := Failure{Time: m.Time, key: m.Key, seq: m.Seq}
	if e.last == m.Time {
		later.depth = e.zeroDelays
	}
	return f.before(&later)
}

// recoverFailure turns a handler's panic or runtime.Goexit into the region's failure. region.run
// defers it.
func (r *region) recoverFailure() {
	v := recover()
	switch {
	case v == nil && r.msg == nil:
		return
	case v == nil:
		v = &sim.Breach{Reason: "the handler exited its goroutine (runtime.Goexit, or FailNow in a test): return instead, or panic"}
	case r.msg == nil:
		panic(v) // outside a handler, this is a bug in the engine
	}
	f := r.currentFailure()
	switch v := v.(type) {
	case *sim.Breach:
		f.Reason = v.Reason
	case error:
		f.Reason = "the model panicked: " + v.Error()
		f.isOfMachine = oserror.IsMachineFault(v)
	default:
		f.Reason = fmt.Sprintf("the model panicked: %v", v)
	}
	r.msg = nil
	r.self.gen = (r.self.gen + 1) & genMask // drops the entity's remaining events
	r.fail(f)
}

// fail records f, unless the region has an earlier failure.
func (r *region) fail(f *Failure) {
	if r.failure == nil || f.before(r.failure) {
		r.failure = f
	}
}

// currentFailure returns a Failure without a reason for the event being handled.
func (r *region) currentFailure() *Failure {
	return &Failure{
		Entity: r.self.id, Kind: r.world.prog.Kinds[r.self.kind].Name,
		Event: r.world.prog.EventName(r.msg.Event()), Source: r.msg.Source(), Time: r.msg.Time,
		key: r.msg.Key, seq: r.msg.Seq, depth: r.depth, Where: modelLine(), name: r.world.nameOf(r.self.id),
	}
}

// nameOf returns an entity's name in brackets, after a space, or "" if it has none.
func (w *world) nameOf(id sim.EntityID) string {
	if name := w.prog.EntityName; name != nil && name(id) != fmt.Sprint(id) {
		return " (" + name(id) + ")"
	}
	return ""
}

// stopped reports whether a failed region has nothing left to run. It still runs the events at the
// time of the failure that the failure does not precede, since one of them may also fail. With
// lookahead 0 it stops at once: the other events may depend on the failed one, and there is only
// one region.
func (r *region) stopped() bool {
	return r.world.lookahead == 0 || r.next() > r.failure.Time
}

// pastEvent returns the error for a causality violation, which only a bug in the engine can cause.
func pastEvent(e *entity, m *sim.Message) *sim.Breach {
	return &sim.Breach{Reason: fmt.Sprintf("internal error: event at %v after the entity handled one at %v; please report it", m.Time, e.last)}
}

// modelLine returns file:line of the innermost stack frame that belongs to the model, rather than
// to the engine or the standard library. It returns "" if there is none.
func modelLine() string {
	pcs := make([]uintptr, 256)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(3, pcs)])
	var list []runtime.Frame
	for more := true; more; {
		var f runtime.Frame
		if f, more = frames.Next(); strings.HasSuffix(f.Function, ".(*region).handle") ||
			strings.HasSuffix(f.Function, ".(*region).activate") ||
			strings.HasSuffix(f.Function, ".(*region).handleAhead") ||
			strings.HasSuffix(f.Function, ".(*region).runForkHandlers") {
			break
		}
		if f.Function != "" && !engineFrame(f.Function, f.File) {
			list = append(list, f)
		}
	}
	if len(list) == 0 || failsScenario(list[0].Function) {
		return ""
	}
	// The outermost frame is the handler, so it identifies the model's module.
	module := firstElement(list[len(list)-1].Function)
	for _, f := range list {
		if first := firstElement(f.Function); first == module || strings.Contains(first, ".") {
			return filepath.Join(filepath.Base(filepath.Dir(f.File)), filepath.Base(f.File)) + fmt.Sprintf(":%d", f.Line)
		}
	}
	return ""
}

// failsScenario reports whether a function ends a run on behalf of the rules in a scenario of
// platforms. The author of such a scenario has written no Go, so a source line would not help.
func failsScenario(function string) bool {
	const module = "github.com/simnode/simnode/"
	return function == module+"internal/rules/script.Place.Fail" || function == module+"platform.(*Platform).Fail"
}

// firstElement returns the first element of the import path of a function's package. In the
// standard library it has no dot.
func firstElement(function string) string {
	path, _, nested := strings.Cut(function, "/")
	if !nested {
		path, _, _ = strings.Cut(path, ".")
	}
	return path
}

// engineFrame reports whether a stack frame belongs to the Go runtime or the engine.
func engineFrame(function, file string) bool {
	if strings.HasPrefix(function, "runtime.") {
		return true
	}
	if strings.HasSuffix(file, "_test.go") {
		return false
	}
	for _, pkg := range []string{"sim", "swarm", "node", "spatial", "partition", "lbts"} {
		if strings.HasPrefix(function, "github.com/simnode/simnode/"+pkg+".") {
			return true
		}
	}
	return false
}
