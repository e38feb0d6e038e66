package session

import (
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

const (
	// hintAfter is the wall time for which a run on nodes is watched before it is judged.
	hintAfter = 3 * time.Second
	// nodeEvents is the number of events per lookahead that are worth an exchange between nodes.
	nodeEvents = 500
	// A run that is bound by exchanges makes between fewestExchanges and mostExchanges in a second.
	// With fewer, its handlers are slow. With seemingly more, its events share instants or its
	// regions have a longer lookahead than the model declares.
	fewestExchanges, mostExchanges = 300, 100_000
)

// exchangeWatch tells from the progress of a run on nodes whether they mostly wait for each other.
// The user has asked for the nodes, so it only gives a hint.
type exchangeWatch struct {
	// every is the shortest simulated time between two exchanges, or the mean one between phases.
	every   sim.Duration
	stepped bool
	// from is the progress at the start of the period being watched.
	from Progress
	// watched is the wall time of all periods so far, and bound is that of the periods that were bound
	// by exchanges. A short quiet period, such as the end of a busy day, deserves no hint.
	watched, bound time.Duration
	// done is set if there is no hint to give, or it has been given.
	done bool
}

func newExchangeWatch(p *plan.Plan) exchangeWatch {
	w := exchangeWatch{every: p.Program.Limits.Lookahead}
	w.done = w.every == 0 || p.Spec.Nodes == 1 || p.Spec.Regions == 1
	if steps := &p.Program.Steps; len(steps.Phases) > 0 {
		w.every, w.stepped = max(w.every, steps.Every/sim.Duration(len(steps.Phases))), true
	}
	return w
}

// hint returns a message for the user at most once, and otherwise "".
func (w *exchangeWatch) hint(p Progress) string {
	from := w.from
	isFree := func(p Progress) bool { return p.Phase == control.Running && p.Pace == 0 }
	if w.done || !isFree(from) || !isFree(p) || p.Now < from.Now || p.Events < from.Events {
		w.from = p
		return ""
	}
	wall, events := p.Wall-from.Wall, p.Events-from.Events
	if wall < hintAfter {
		return ""
	}
	w.from = p
	w.watched += wall
	exchanges := uint64(p.Now.Sub(from.Now) / w.every)
	if !w.stepped {
		exchanges = min(exchanges, events)
	}
	rate := float64(exchanges) / wall.Seconds()
	if rate < fewestExchanges || rate > mostExchanges || events/exchanges >= nodeEvents {
		return ""
	}
	w.bound += wall
	if w.bound <= w.watched/2 {
		return ""
	}
	w.done = true
	return fmt.Sprintf("the nodes mostly wait for each other: events per lookahead average only %s; "+
		"the run is probably faster without --nodes, or with --regions 1", summary.Group(events/exchanges))
}
