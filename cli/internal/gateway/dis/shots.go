package dis

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

// Results of a detonation, and the kinds of the types of what is fired, as SISO-REF-010 numbers them.
const (
	entityImpact    = 1
	plainDetonation = 5
	noDetonation    = 6
	munitionKind    = 2
	expendableKind  = 8
)

// maxInFlight bounds the fires that wait for their detonations.
const maxInFlight = 1 << 16

// shot is a fire or a detonation as an exercise knows it, by DIS or by HLA.
type shot struct {
	detonates  bool
	by, target party
	// event is the number that a fire shares with its detonation.
	event    uint16
	munition entityType
	// location is earth-centred. It is zero if the sender has left it out.
	location sim.Vec
	result   uint8
	// sentAsExpendable is set if the header of its PDU calls it chaff, a flare or a decoy.
	sentAsExpendable bool
}

// isExpendable reports whether the shot is of chaff, a flare, a decoy or the like.
func (s *shot) isExpendable() bool {
	return s.sentAsExpendable || s.munition.Kind == expendableKind
}

// party is an entity of the run, by its ID or by the key of its reports. The zero party is nobody.
type party struct {
	id  sim.EntityID
	key int64
}

// heardShot is a shot that waits for the next step.
type heardShot struct {
	shot
	// name is that of its PDU type or its class.
	name string
	// from is the earliest time at which it takes effect.
	from sim.Time
	// identity is the same for a shot that arrives again, or 0 if nothing would tell that.
	identity uint64
}

// resultName reduces the standard's results to those that rules know.
func resultName(code uint8) string {
	switch code {
	case entityImpact, 7, 8, 9, 10, 17, 26, 27, 28, 29, 30: // hits by sort of charge, and kills
		return exchange.Impact
	case noDetonation, 31, 32, 33: // failures in flight
		return exchange.Miss
	}
	return exchange.Burst
}

func resultCode(name string) uint8 {
	switch name {
	case exchange.Impact:
		return entityImpact
	case exchange.Miss:
		return noDetonation
	}
	return plainDetonation
}

func (s *shot) check() error {
	if r := s.location.Length(); r != 0 && !(r >= nearest && r <= farthest) {
		return fmt.Errorf("its location is %.4g m from the earth's centre: "+
			"expected earth-centred coordinates", r)
	}
	return nil
}

// find returns nil for a party that is not in the scene.
func (now *scene) find(p party) *exchange.Entity {
	i, found := slices.BinarySearchFunc(now.entities, p.id, func(e exchange.Entity, id sim.EntityID) int {
		return cmp.Compare(e.ID, id)
	})
	if !found && p.key != 0 {
		i = slices.IndexFunc(now.entities, func(e exchange.Entity) bool { return e.Key == p.key })
		found = i >= 0
	}
	if !found {
		return nil
	}
	return &now.entities[i]
}

// keepShot keeps a shot for the next step, and returns the count to which it belongs. Shots have a
// rate of their own, so that entities cannot crowd them out.
func (r *receiver) keepShot(s heardShot, from source, now time.Time) *int64 {
	if s.isExpendable() {
		if !r.isNamedExpendable(s.munition) {
			r.sayOnce("a %s from %v is ignored, because it is of an expendable such as chaff or a flare "+
				"(type %v); further ones are only counted", s.name, from, s.munition)
			return &r.counts.Unmatched
		}
		s.result = noDetonation // rules may notice it, but it hits nothing
	}
	if r.recent.has(s.identity, now) {
		r.sayOnce("a %s from %v is ignored, because it repeats event %d; further ones are only counted",
			s.name, from, s.event)
		return &r.counts.Repeated
	}
	a := r.shotQuotas.open(from)
	defer a.close()
	if a.isSpent(r.rate) {
		r.sayOnce("%v sends more than %g shots per second, so some are ignored: raise rate", from, r.rate)
		return &r.counts.OverLimit
	}
	a.spend()
	r.recent.add(s.identity, now)
	r.shots = append(r.shots, s)
	return &r.counts.Used
}

// isNamedExpendable reports whether an option munition asks for expendables of a type.
func (s *spec) isNamedExpendable(t entityType) bool {
	for _, pattern := range s.munitions {
		if fit(pattern, t) >= 0 && pattern.Kind == expendableKind {
			return true
		}
	}
	return false
}

// deliverShots returns the inputs for the shots that were kept. missed counts the shots that
// concern no entity of the scene.
func (r *receiver) deliverShots(now scene) (inputs []participant.Input, missed int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.shots {
		reports := r.reportsOf(s, &now)
		if len(reports) == 0 {
			missed++
			r.unused.Add(s.name)
			r.sayOnce("a %s is ignored, because no platform with a combat part is its target or "+
				"has it within range; further ones are only counted", s.name)
		}
		inputs = append(inputs, reports...)
	}
	r.shots = nil
	r.counts.Used -= missed
	r.counts.Unmatched += missed
	r.counts.Inputs += int64(len(inputs))
	return inputs, missed
}

// reportsOf returns an input for the target of a shot, and for each entity that may notice it.
func (r *receiver) reportsOf(s heardShot, now *scene) (inputs []participant.Input) {
	report := exchange.Shot{Event: exchange.Fire, Result: resultName(s.result)}
	by, target := now.find(s.by), now.find(s.target)
	place := cmp.Or(by, target)
	if s.detonates {
		report.Event = exchange.Detonation
		place = target
	}
	if by != nil {
		report.By = by.ID
	}
	if target != nil {
		report.Target = target.ID
	}
	at := now.notBefore(s.from)
	position := func(e *exchange.Entity) sim.Vec { return e.After(at.time.Sub(now.time), r.origin == nil) }
	switch isPlaced := s.location != (sim.Vec{}); {
	case isPlaced && r.covers(s.location):
		report.At = r.fromWorld(s.location)
	case !isPlaced && place != nil:
		report.At = position(place)
	default:
		return nil
	}
	for i := range now.entities {
		e := &now.entities[i]
		for _, in := range r.shotInlets[e.Kind] {
			// The entity decides by its exact distance. The margin allows for a turn in this step.
			margin := 1 + 2*e.Velocity.Length()*at.time.Sub(now.time).Seconds()
			if e == target || exchange.Distance(position(e), report.At, r.origin == nil) <= e.Notices+margin {
				report.Munition = r.munitionName(s.munition, in.Munitions())
				inputs = append(inputs, r.timed(in.Report(e.ID, report), at))
			}
		}
	}
	return inputs
}

// munitionName returns the name whose type fits best.
func (r *receiver) munitionName(t entityType, names []string) string {
	best, most := exchange.OtherMunition, -1
	for _, name := range names {
		if n := fit(r.munitions[name], t); n > most {
			best, most = name, n
		}
	}
	if most < 0 && (len(names) > 1 || len(r.munitions) > 0) {
		r.sayOnce("a munition of type %v is called other: to name it, list the name under munitions "+
			"in a combat part, and add munition.NAME=%d.%d", t, t.Kind, t.Domain)
	}
	return best
}

// gunner turns the run's shots into those of the exercise.
type gunner struct {
	*mapping
	voice
	// before is the previous scene, which still has a target that its shot has removed.
	before    scene
	lastEvent uint16
	// inFlight holds the numbers of the fires that have not detonated, the oldest first.
	inFlight map[salvo][]uint16
	flying   int
}

// salvo is what a detonation has in common with its fire.
type salvo struct {
	by, target sim.EntityID
	munition   string
}

func newGunner(m *mapping, notify func(string)) *gunner {
	return &gunner{mapping: m, voice: voice{notify: notify}, inFlight: map[salvo][]uint16{}}
}

// take returns the shots of the step that has led to a scene.
func (g *gunner) take(log *exchange.ShotLog, now scene) (out []shot) {
	rows, lost := log.Take()
	if lost > 0 {
		g.sayOnce("%d shots of one step were not sent, because the run keeps only its latest rows", lost)
	}
	partyOf := func(id sim.EntityID) party {
		p := party{id: id}
		if e := cmp.Or(now.find(p), g.before.find(p)); e != nil {
			p.key = e.Key
		}
		return p
	}
	for _, row := range rows {
		if munition := g.munitionType(row.Munition); munition != nil {
			out = append(out, shot{
				detonates: row.Event == exchange.Detonation, by: partyOf(row.By), target: partyOf(row.Target),
				event: g.number(row), munition: *munition,
				location: g.toWorld(row.At), result: resultCode(row.Result),
			})
		}
	}
	g.before = now
	return out
}

// munitionType returns nil for a munition that is left out.
func (g *gunner) munitionType(name string) *entityType {
	if t, given := g.munitions[name]; given {
		return t
	}
	if name != exchange.OtherMunition {
		g.sayOnce("the munition %s has no type, so it is sent as 2.0.0: add munition.%[1]s=TYPE", name)
	}
	return &entityType{Kind: munitionKind}
}

// number returns the event number of a shot. A detonation has that of its fire, if there was one.
func (g *gunner) number(row exchange.Shot) uint16 {
	key := salvo{row.By, row.Target, row.Munition}
	if fires := g.inFlight[key]; row.Event == exchange.Detonation && len(fires) > 0 {
		g.flying--
		g.inFlight[key] = fires[1:]
		if len(fires) == 1 {
			delete(g.inFlight, key)
		}
		return fires[0]
	}
	g.lastEvent = max(g.lastEvent+1, 1)
	if g.flying == maxInFlight { // their numbers are in use again
		clear(g.inFlight)
		g.flying = 0
	}
	if row.Event == exchange.Fire {
		g.inFlight[key] = append(g.inFlight[key], g.lastEvent)
		g.flying++
	}
	return g.lastEvent
}
