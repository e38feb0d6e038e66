package dis

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

const (
	// disorder is for how long after a PDU an older one is passed over. After that, it is taken to
	// come from a simulator that has started again.
	disorder = 2 * time.Second
	// refresh is the longest time without a report, since the run may not have followed one.
	refresh = sim.Minute
	// retry is the wait after a report that the run has refused.
	retry = time.Second
	// maxLag is by how many seconds an entity falls behind in the run before it is replaced.
	maxLag = 5
	// A report reaches its entity a lookahead later. usualDelay is the default of platforms, and
	// after longestDelay the run is taken to have followed the report.
	usualDelay, longestDelay = 100 * sim.Millisecond, sim.Second
	// maxUnknown limits the messages about unknown types and versions of PDUs.
	maxUnknown = 10
)

// track is an entity of another simulator.
type track struct {
	key int64
	// account is nil for one that the run had before a resume, until it is heard again.
	account account
	last    entityState
	heard   time.Time
	stands  bool
	// from is the earliest time at which last holds, if it came with a time stamp of HLA.
	from sim.Time
	// told is the last report, and before is the report that preceded it. held is what the run
	// believes: the last report, or the state that was since read back from the run.
	told, before, held belief
	refused            time.Time
	// kept is when the run was last seen to keep up, and lag how many seconds it is behind.
	kept sim.Time
	lag  float64
}

// belief is a report to the run. Its inlet is nil if the run does not have the entity.
type belief struct {
	inlet *exchange.Inlet
	time  sim.Time
	exchange.State
}

// receiver keeps the last PDU of each entity, and turns those into inputs at each step. So the
// journal grows with how entities move, and not with how often they are sent. It has neither a
// socket nor a clock.
type receiver struct {
	*mapping
	// ownPort is the one from which the gateway sends.
	ownPort uint16
	// steering is nil unless the exercise may steer the run. reply sends an acknowledgement.
	steering *steering
	reply    func(pdu []byte)

	mu sync.Mutex
	voice
	// unknown names the types and versions that are not read.
	unknown voice
	counts  Counts
	tracks  map[int64]*track
	quotas  quotas
	stepped time.Time
	unused  exchange.ByType

	shots      []heardShot
	shotQuotas quotas
	recent     recentShots
}

func newReceiver(m *mapping, notify func(string)) *receiver {
	return &receiver{
		mapping: m, voice: voice{notify: notify}, unknown: voice{notify: notify},
		tracks: map[int64]*track{}, quotas: quotas{}, shotQuotas: quotas{}, unused: exchange.ByType{},
	}
}

// adopt takes over the entities that a resumed run has, so that they go on or time out. It is
// called before any other method.
func (r *receiver) adopt(entities []exchange.Entity, now time.Time) {
	for _, e := range entities {
		for _, in := range r.inlets {
			if e.Key >= firstKey && in.Kind == e.Kind {
				r.tracks[e.Key] = &track{key: e.Key, heard: now, stands: e.Velocity == sim.Vec{}, told: belief{inlet: in}}
			}
		}
	}
}

// keep keeps the state of an entity if it is of use, and returns the count to which it belongs.
func (r *receiver) keep(key int64, s *entityState, from source, now time.Time) *int64 {
	t := r.tracks[key]
	switch leaves := s.Appearance&deactivated != 0; {
	case leaves && t == nil:
		return &r.counts.Used
	case leaves:
	case len(r.inlets) == 0:
		r.sayOnce("entity %v is ignored because the scenario accepts no external entities: %s", s.ID, exchange.NoInletHelp)
		return &r.counts.Unmatched
	case r.inletFor(s.Type) == nil:
		r.sayOnce("entity %v is ignored because no external kind matches its type %v: add such a kind, with type.KIND=%d.%d",
			s.ID, s.Type, s.Type.Kind, s.Type.Domain)
		return &r.counts.Unmatched
	case !r.covers(s.Location):
		r.sayOnce("entity %v is ignored because it is more than 1,100 km from the origin", s.ID)
		return &r.counts.Unmatched
	}
	if t == nil {
		t = &track{key: key}
	}
	if t.account == nil {
		if t.account = r.quotas.open(from); t.account == nil {
			r.sayOnce("entity %v from %v is ignored: "+
				"the limit is %d entities per sender, 4 times that per host and 16 times that in total", s.ID, from, maxOfSender)
			return &r.counts.OverLimit
		}
		r.tracks[t.key] = t
		r.counts.Entities++
	}
	if r.isWreck(s) && !r.isWreck(&t.last) {
		r.counts.Destroyed++
		r.sayOnce("entity %v is destroyed, so it is excluded from the run: to keep such entities, add destroyed=keep", s.ID)
	}
	t.last = *s
	t.heard = now
	t.stands = s.stands()
	return &r.counts.Used
}

func (r *receiver) isWreck(s *entityState) bool {
	return s.Appearance&destroyed == destroyed && !r.keepsDestroyed
}

// timeoutOf returns for how long an entity may be silent, and the option that says so.
func (r *receiver) timeoutOf(t *track) (time.Duration, string) {
	if t.stands {
		return r.standingTimeout, "standing_timeout"
	}
	return r.timeout, "timeout"
}

// compare records the positions of the entities in the run, since a model may do its own dead
// reckoning. It also finds the entities that move more slowly in the run than reported.
func (r *receiver) compare(now scene) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range now.entities {
		t := r.tracks[e.Key]
		if t == nil || t.account == nil || t.told.inlet == nil {
			continue
		}
		age := now.time.Sub(t.told.time)
		if !t.told.inlet.Climbs() {
			e.Position.Z = t.told.Position.Z + t.told.Velocity.Z*age.Seconds()
			e.Velocity.Z = t.told.Velocity.Z
		}
		if age >= longestDelay {
			t.held.State, t.held.time = e.State, now.time
		}
		speed := t.told.Velocity.Length()
		off := minus(r.ahead(t.told.State, age), r.toWorld(e.Position)).Length()
		if off <= r.threshold || e.Velocity.Length() >= 0.99*speed {
			t.kept = now.time
		} else if now.time.Sub(t.kept) >= longestDelay {
			t.kept, t.lag = now.time, off/speed
			r.sayOnce("entity %v moves at %.4g m/s and falls behind in the run: raise the max_speed of %s",
				t.last.ID, speed, t.told.inlet.KindName)
		}
	}
}

// step returns the inputs that bring the run up to what has been heard.
func (r *receiver) step(now moment) (inputs []participant.Input) {
	r.mu.Lock()
	defer r.mu.Unlock()
	allowance := r.rate * now.wall.Sub(r.stepped).Seconds()
	r.quotas.refill(allowance)
	r.shotQuotas.refill(allowance)
	r.stepped = now.wall
	var due []*track
	for _, t := range r.tracks {
		if r.isDue(t, now.notBefore(t.from)) {
			due = append(due, t)
		}
	}
	// If a sender's rate does not suffice, its entities take turns.
	slices.SortFunc(due, func(a, b *track) int { return cmp.Or(cmp.Compare(a.told.time, b.told.time), cmp.Compare(a.key, b.key)) })
	for _, t := range due {
		inputs = r.tell(inputs, t, now.notBefore(t.from))
	}
	r.counts.Inputs += int64(len(inputs))
	return inputs
}

// truth returns what the run should believe.
func (r *receiver) truth(t *track, now moment) belief {
	age := now.wall.Sub(t.heard)
	switch timeout, _ := r.timeoutOf(t); {
	case age > timeout || t.last.Appearance&deactivated != 0 || r.isWreck(&t.last) || now.wall.Sub(t.refused) < retry:
		return belief{time: now.time}
	case t.account == nil:
		return t.told
	}
	at, velocity := t.last.reckon(age.Seconds())
	at = r.fromWorld(at)
	velocity = r.axesAt(at).fromWorld(velocity.Times(1 / now.pace))
	return belief{r.inletFor(t.last.Type), now.time, exchange.State{Side: r.sideOf[t.last.Force], Position: at, Velocity: velocity}}
}

func (r *receiver) isDue(t *track, now moment) bool {
	b, told := r.truth(t, now), &t.told
	if b.inlet == nil || t.account == nil {
		return b.inlet == nil
	}
	strays := func(in sim.Duration) bool {
		at, _ := t.last.reckon(now.wall.Sub(t.heard).Seconds() + in.Seconds()/now.pace)
		return minus(r.ahead(t.held.State, now.time.Add(in).Sub(t.held.time)), at).Length() > r.threshold
	}
	// A report that waits for the next step must still come in time.
	return b.inlet != told.inlet || b.Side != told.Side || b.time.Sub(told.time) >= refresh || t.lag > 0 ||
		strays(max(0, t.held.time.Sub(now.time))) || strays(now.nextStep()+usualDelay)
}

// tell appends the inputs for an entity that is due.
func (r *receiver) tell(inputs []participant.Input, t *track, now moment) []participant.Input {
	b := r.truth(t, now)
	if t.told.inlet != nil && (t.told.inlet != b.inlet || t.lag > maxLag) {
		inputs = append(inputs, r.timed(t.told.inlet.Drop(t.key), now))
		t.told.inlet = nil
		t.account.spend()
	}
	timeout, option := r.timeoutOf(t)
	switch age, left := now.wall.Sub(t.heard), t.last.Appearance&deactivated != 0; {
	case (left && age > disorder) || (!left && age > timeout):
		t.account.close()
		delete(r.tracks, t.key)
		if !left && !r.isWreck(&t.last) {
			r.counts.TimedOut++
			r.sayOnce("entity %v was removed after %v without a PDU: if its simulator sends this infrequently, raise %s",
				idOf(t.key), timeout, option)
		}
	case b.inlet == nil:
	case t.account.isSpent(r.rate):
		r.sayOnce("the sender of entity %v needs more than %g inputs per second, so its entities lag: raise rate or threshold",
			t.last.ID, r.rate)
	default:
		t.account.spend()
		t.before = t.told
		t.told = b
		t.held = b
		t.lag = 0
		if t.before.inlet == nil {
			t.kept = now.time
		}
		// A reckoner applies the course at the position where the report reaches it, which matters
		// near a pole.
		t.held.time = b.time.Add(usualDelay)
		t.held.Position = b.After(usualDelay, r.origin == nil)
		inputs = append(inputs, r.timed(b.inlet.Report(t.key, b.State), now))
	}
	return inputs
}

// timed gives an input its time. A sensor that scans at the instant of a correction would see the
// reckoner halted, one lookahead behind. Scans fall on round times, so inputs are offset by one tick.
func (r *receiver) timed(in participant.Input, now moment) participant.Input {
	in.Time = new(min(now.time+1, r.end-1))
	return in
}

// noteRefused takes the refusals of the last step. The next one drops those entities, which have
// most likely left the run's space.
func (r *receiver) noteRefused(list []participant.Refused) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, x := range list {
		r.counts.Refused++
		key, isEntity := x.Input.Values["key"].(int64)
		if !isEntity {
			r.sayOnce("the run rejected a shot: %s", x.Reason)
		} else if t := r.tracks[key]; t != nil && t.told.inlet != nil {
			t.told.inlet, t.refused = t.before.inlet, r.stepped
			r.sayOnce("the run rejected entity %v: %s; further rejections are only counted", t.last.ID, x.Reason)
		}
	}
}
