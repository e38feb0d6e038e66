package dis

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/internal/base/wait"
)

const (
	// termination is the reason of a Stop/Freeze that ends an exercise. Any other reason freezes it.
	termination = 2
	// These reasons of a Stop/Freeze ask for a return to an earlier state.
	reconstitution = 5
	forReset       = 6
	forRestart     = 7
	// everyone stands for all sites, applications or entities.
	everyone = 0xFFFF
	// maxOrders bounds the orders that wait for their time.
	maxOrders = 64
	steerHelp = "to let the exercise start, freeze and stop the run, add steer=yes"
)

// order is a Start/Resume or a Stop/Freeze.
type order struct {
	starts   bool
	from, to entityID
	at       clockTime
	reason   uint8
	request  uint32
	// simulated is the simulation time of a Start/Resume, or zero.
	simulated clockTime
	frozen    frozenBehaviour
}

// frozenBehaviour is what a Stop/Freeze asks of a frozen simulator. The zero value is what the run
// does.
type frozenBehaviour struct {
	runsClock, fallsSilent, takesUpdates bool
}

// frozenBehaviourOf reads the field of a PDU.
func frozenBehaviourOf(bits uint8) frozenBehaviour {
	const (
		runClock = 1 << iota
		transmitUpdates
		processUpdates
	)
	return frozenBehaviour{
		runsClock:    bits&runClock != 0,
		fallsSilent:  bits&transmitUpdates == 0,
		takesUpdates: bits&processUpdates != 0,
	}
}

// unmet lists what an order asks for in vain, each with what happens instead.
func (o order) unmet() (list []string) {
	if o.verb() == "stop" {
		return nil
	}
	if o.simulated != (clockTime{}) {
		list = append(list, "a simulation time: the run continues from its own time")
	}
	if o.reason == reconstitution || o.reason == forReset || o.reason == forRestart {
		list = append(list, "a reset or restart: the run only pauses, and keeps its state")
	}
	if o.frozen.runsClock {
		list = append(list, "a running clock while frozen: the run's time stands still")
	}
	if o.frozen.fallsSilent {
		list = append(list, "silence while frozen: entities that the run sends stay visible")
	}
	if o.frozen.takesUpdates {
		list = append(list, "updates to be applied while frozen: they wait for the next start")
	}
	return list
}

func (o order) verb() string {
	switch {
	case o.starts:
		return "start"
	case o.reason == termination:
		return "stop"
	}
	return "freeze"
}

func (o order) acknowledgement() acknowledgeBody {
	const ofStart, ofStop = 3, 4
	const ableToComply = 1
	if o.starts {
		return acknowledgeBody{ofStart, ableToComply, o.request}
	}
	return acknowledgeBody{ofStop, ableToComply, o.request}
}

// address is the ID of the run as a whole.
func (s *spec) address() entityID { return entityID{s.site, s.application, 0} }

// isMeant reports whether an order is for the whole run. Some programs write 0 for everyone.
func (s *spec) isMeant(to entityID) bool {
	covers := func(given, own uint16) bool { return given == own || given == everyone || given == 0 }
	return covers(to.Site, s.site) && covers(to.Application, s.application) && covers(to.Number, 0)
}

// controls is the part of session.Run that orders need.
type controls interface {
	Pause(context.Context) error
	Continue(context.Context) error
	Stop(context.Context) error
}

// steering carries out the orders of an exercise, each at its time. Orders change only when events
// run in wall time, so the journal does not need them.
type steering struct {
	host    *feed.Host
	run     controls
	arrived chan struct{}

	mu sync.Mutex
	// pending is sorted by time, and then by arrival.
	pending []dueOrder

	// acting is held during a call of the run. awaitsStart is set until the first such call.
	acting      sync.Mutex
	awaitsStart bool
	// last is the verb of the last order. Managers repeat theirs, since UDP may lose them.
	last string
}

type dueOrder struct {
	order
	due time.Time
}

// newSteering returns nil unless the operator allows the exercise to steer.
func newSteering(s *spec, h *feed.Host) *steering {
	run, canBeSteered := h.Run.(controls)
	if !s.steers || !canBeSteered {
		return nil
	}
	return &steering{host: h, run: run, arrived: make(chan struct{}, 1), awaitsStart: s.awaitsStart}
}

// add reports whether there is room for an order. It calls acknowledge before the order can end the
// run.
func (s *steering) add(o order, now time.Time, acknowledge func()) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	due := later(o.at.wall(), now)
	room := maxOrders
	if due.After(now) {
		room /= 2 // orders for a distant time must not shut out the others
	}
	if len(s.pending) >= room {
		return false
	}
	acknowledge()
	if due.Sub(now) > time.Second {
		s.host.Say("%v will %s the run at %s", o.from, o.verb(), due.UTC().Format(time.RFC3339))
	}
	s.pending = append(s.pending, dueOrder{o, due})
	slices.SortStableFunc(s.pending, func(a, b dueOrder) int { return a.due.Compare(b.due) })
	wait.Signal(s.arrived)
	return true
}

// next returns an order that is due, or else a channel that tells when one will be.
func (s *steering) next() (*order, <-chan time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.pending) == 0 {
		return nil, nil
	}
	first := s.pending[0]
	if left := time.Until(first.due); left > 0 {
		return nil, time.After(left)
	}
	s.pending = s.pending[1:]
	return &first.order, nil
}

// serve carries out orders until ctx is done. s may be nil.
func (s *steering) serve(ctx context.Context) {
	for s != nil && ctx.Err() == nil {
		o, isDue := s.next()
		if o != nil {
			s.obey(ctx, *o)
			continue
		}
		select {
		case <-ctx.Done():
		case <-s.arrived:
		case <-isDue:
		}
	}
}

func (s *steering) obey(ctx context.Context, o order) {
	s.acting.Lock()
	defer s.acting.Unlock()
	s.awaitsStart = false
	verb := o.verb()
	act := map[string]func(context.Context) error{
		"start": s.run.Continue, "freeze": s.run.Pause, "stop": s.run.Stop,
	}[verb]
	switch err := act(ctx); {
	case verb == s.last:
	case err != nil && ctx.Err() == nil:
		s.host.Say("%v cannot %s the run: %v", o.from, verb, err)
	case verb == "stop":
		s.host.Say("%v stops the run: to replay it, give its last time as --end", o.from)
	default:
		s.host.Say("%v %ss the run", o.from, verb)
	}
	s.last = verb
}

// holdForStart pauses a run that is to wait for the exercise, once. It is called after a step, when
// the other simulators can see the run's entities. s may be nil.
func (s *steering) holdForStart(ctx context.Context) error {
	if s == nil {
		return nil
	}
	s.acting.Lock()
	defer s.acting.Unlock()
	if !s.awaitsStart {
		return nil
	}
	s.awaitsStart = false
	s.host.Say("the run is paused until the exercise sends Start/Resume")
	return s.run.Pause(ctx)
}
