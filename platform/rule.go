package platform

import (
	"github.com/simnode/simnode/internal/base/profile"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// rule is a compiled rule of a template.
type rule struct {
	node scenario.Node
	// name is the name of the rule's events. bit is the rule's bit in the fields of ruling.
	name string
	bit  uint64
	// label is nil unless the run is profiled.
	label *profile.Label
	// at and every are nil unless it has a timer.
	at, every *script.Expr
	timer     sim.Event[sim.None]
	// recurrence is nil without the key every.
	recurrence *recurrence
	// periodicTimer schedules the timer of a rule that may stretch or reads elapsed. Otherwise it
	// is nil.
	periodicTimer *Periodic
	// stretch is the value of that key, or 0.
	stretch Stretch
	// elapsed is the layout of turnRecord, once a script has asked for that name.
	elapsed *script.Layout
	when    *script.Expr
	// trigger and test are the keys when and if, as they were last compiled.
	trigger, test script.Reading
	// changes holds what the action changes.
	changes []script.Change
	// reads holds the variables and parts that the script names, other than to assign them. For a
	// process, it omits those that are only recorded.
	reads []string
	// attributes holds those of parts that the key when reads.
	attributes []*Member
	// posted holds the postings that the key when reads.
	posted []postedRead
	// spawns holds the templates that the script spawns.
	spawns []*template
	// workOf holds the when rules whose work includes the script, and delayCounts their counts of
	// the waits of after.
	workOf      []*repetition
	delayCounts []State[int32]
	// repetition is nil unless the rule has the key when, and can leave its own condition true.
	repetition *repetition
	// await, unless nil, keeps the timer of a rate up to date when an event ends. The condition
	// of such a rule is never true.
	await func(*Platform)
	// fire runs the rule once it is triggered.
	fire func(*Platform)
	// first and period are the waits of at and every, or nil.
	first, period *wait
	// triggers holds the signals of on.
	triggers []*signal
	// delays holds the wait of after for each trigger.
	delays []*wait
	once   bool
	// readsMotion is set if the rule reads the speed or the course of the record of its event.
	readsMotion bool
}

// ruling is the state of the rules. Only a template with a when, a rate or a once has it.
type ruling struct {
	// Holding has a bit for each rule whose condition is true, and Spent for each that was to fire
	// once and has.
	Holding, Spent uint64
	// Wake is the event at which a condition may next change.
	Wake sim.Ref
}

func (r *rule) spent(p *Platform) bool {
	return p.template.ruling.template != nil && p.template.ruling.Of(p).Spent&r.bit != 0
}

// testConditions fires the first rule whose condition has become true, and reports whether there
// was one.
func (p *Platform) testConditions() bool {
	var first *rule
	state := p.template.ruling.Of(p)
	for _, r := range p.template.tested {
		switch {
		case state.Spent&r.bit != 0:
		case !r.when.Bool(&p.frame):
			state.Holding &^= r.bit
			p.rearmed &^= r.bit
		case state.Holding&r.bit == 0 && first == nil:
			first = r
		}
	}
	if first != nil {
		if p.rearmed&first.bit != 0 {
			p.countRepeat(first)
		}
		state.Holding |= first.bit
		first.fire(p)
	}
	return first != nil
}

// awaitConditions schedules an event for the next time at which a condition may change.
func (p *Platform) awaitConditions() {
	state, next := p.template.ruling.Of(p), sim.Never
	for _, r := range p.template.conditions {
		if r.await != nil {
			r.await(p)
		}
		if r.when.Drifts() && state.Spent&r.bit == 0 {
			next = min(next, r.when.Next(&p.frame))
		}
	}
	Reschedule(p, p.world.wake, &state.Wake, max(next, p.Now()+1))
}
