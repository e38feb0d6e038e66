package summary

import (
	"fmt"
	"time"

	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/internal/sizing/forecast"
)

// FewerNodes says that a run's nodes have had too little work between their exchanges of messages.
type FewerNodes struct {
	// Had is the run's number of nodes, and WouldPay the number beyond which more gain little.
	Had      int `json:"had"`
	WouldPay int `json:"would_pay"`
	// Work is the processor time of all nodes together in a lookahead or, with steps, in a phase.
	Work float64 `json:"work_s"`
	// Per is "lookahead" or "phase".
	Per string `json:"per"`
}

const (
	// usualLatency is the round trip that FewerNodes assumes, as plan does.
	usualLatency = 200 * time.Microsecond
	// leastWaited is the wait below which a run is too short to judge.
	leastWaited = time.Second
)

// fewerNodes returns nil unless the run's nodes have mostly waited for each other, and fewer would do.
func (r Run) fewerNodes(l *Limit) *FewerNodes {
	spent, program := r.Outcome.Spent, r.Scenario.Program
	if len(spent) < 2 || l.By != "waiting" || (l.WaitingFor != "messages" && l.WaitingFor != "node") {
		return nil
	}
	f := forecast.Finished{Nodes: len(spent), Workers: max(r.Workers/len(spent), 1), Waited: r.Wall}
	f.IsLocal = program.Steps.Every == 0 && (program.Limits.LocalSends || program.Declared().NearbySends != nil)
	for _, s := range spent {
		f.Work.Events += s.Work.Events
		f.Work.Busy += s.Work.Busy
		f.Waited = min(f.Waited, s.Wall-s.Handlers-s.Ghosts-s.Cuts-s.Recording)
	}
	f.Work.Windows = min(spent[0].Work.Windows, f.Work.Events)
	if f.Waited < leastWaited || f.Work.Windows == 0 {
		return nil
	}
	fewer := &FewerNodes{Had: f.Nodes, WouldPay: f.PayingNodes(choice.Usual(usualLatency)), Per: "lookahead"}
	if fewer.WouldPay == fewer.Had {
		return nil
	}
	fewer.Work = f.Work.Busy.Seconds() / float64(f.Work.Windows)
	if program.Steps.Every > 0 {
		fewer.Per = "phase"
	}
	return fewer
}

func (f *FewerNodes) String() string {
	advice := fmt.Sprintf("about %d would pay", f.WouldPay)
	if f.WouldPay == 1 {
		advice = "use one process, unless the run needs their memory"
	}
	return fmt.Sprintf("%d do not pay, since a %s holds only %.2g ms of work for them all: %s", f.Had, f.Per, 1000*f.Work, advice)
}
