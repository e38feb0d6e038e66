package platform

import (
	"cmp"
	"math"
	"slices"
	"unsafe"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/rules/script"
	"github.com/simnode/simnode/sim"
)

// The carrier alone decides who is aboard. All events between carrier and passenger take one
// lookahead, and so keep their order.

type rideStage uint8

const (
	rideFree rideStage = iota
	rideAsking
	rideAboard
	rideLeaving // launched, but still catching up with the carrier
	rideStowed
)

// ride is the state of a platform that can be aboard another.
type ride struct {
	// Carrier is the platform that carries this one or has been asked to, or 0.
	Carrier sim.EntityID
	// Carried is the carrier's last known motion, and Own the last that the platform's parts set.
	Carried, Own sim.Motion
	// Anchor, Published and Shown are the place, time and content of the last publication.
	Anchor    sim.Vec
	Published sim.Time
	Shown     public
	Wake      sim.Ref
	Stage     rideStage
}

// aboardBit is set in the published side of a platform that is aboard.
const aboardBit = 1 << (sideBits - 1)

func seenAboard(s *sim.Seen) bool { return (*public)(unsafe.Pointer(&s.Public)).Side&aboardBit != 0 }

// rideIn returns nil if the platform can never be aboard.
func (t *template) rideIn(state *core) *ride {
	if t.ride.template == nil {
		return nil
	}
	return (*ride)(unsafe.Add(unsafe.Pointer(state), t.ride.offset))
}

func (p *Platform) ride() *ride { return p.template.rideIn(p.core) }

// Aboard reports whether the platform is aboard another.
func (p *Platform) Aboard() bool { return p.ride() != nil && p.ride().Stage >= rideAboard }

// Rides reports whether the platform is aboard a given carrier.
func (p *Platform) Rides(carrier sim.EntityID) bool { return p.Aboard() && p.ride().Carrier == carrier }

// OwnMotion returns the last motion that Move was given, even while a carrier moves the platform.
func (p *Platform) OwnMotion() sim.Motion {
	if r := p.ride(); r != nil {
		return r.Own
	}
	return p.core.Motion
}

func (p *Platform) setStage(r *ride, stage rideStage) {
	wasAboard := p.Aboard()
	r.Stage = stage
	if p.Aboard() == wasAboard {
		return
	}
	for _, s := range p.template.slots {
		if s.moves && (p.core.Off|p.core.Failed)&s.bit == 0 && !p.core.Hidden {
			s.tellSwitch(p, wasAboard)
		}
	}
	p.changed = true
	signal := p.world.boarding.boarded
	if wasAboard {
		signal = p.world.boarding.launched
	}
	signal.Raise(p, carrierNews{r.Carrier})
}

// ask asks a carrier for a berth. A carrier that is gone answers nothing.
func (p *Platform) ask(carrier sim.EntityID) {
	r, w := p.ride(), p.world
	if r.Stage != rideFree || p.core.Hidden || p.removed {
		return
	}
	r.Stage = rideAsking
	r.Carrier = carrier
	r.Shown = p.core.Public
	if carrier != 0 && carrier != p.ID() {
		w.boarding.request.Send(p.context, carrier, w.lookahead, berth{p.ID(), p.Template(), r.Shown})
	}
	Reschedule(p, w.boarding.wake, &r.Wake, p.Now().Add(2*w.lookahead))
}

func (p *Platform) turnedAway(r *ride, _ sim.None) {
	p.world.boarding.refused.Raise(p, carrierNews{r.Carrier})
	r.Stage, r.Carrier = rideFree, 0
	Reschedule(p, p.world.boarding.wake, &r.Wake, sim.Never)
}

func (p *Platform) released(r *ride, order release) {
	values := unsafe.Pointer(&order.State[0])
	for _, v := range p.template.vars {
		if (*core)(values).Given&v.bit != 0 {
			script.Copy(unsafe.Add(unsafe.Pointer(p.core), v.Offset), unsafe.Add(values, v.Offset),
				goType(v.Type).Size())
		}
	}
	p.follow(r, rideLeaving, order.Motion)
}

// closingSpeed is how much faster than any platform a passenger may catch up, in m/s.
func (w *World) closingSpeed() float64 { return max(w.topSpeed, 10) }

// follow gives the platform its carrier's motion. The engine allows only a short jump, to a
// position that the speed limit could have reached since the last publication. The platform has to
// travel across any larger gap.
func (p *Platform) follow(r *ride, stage rideStage, m sim.Motion) {
	const touching = 1e-6 // metres
	const spare = 1.01    // a factor that allows for rounding
	p.setStage(r, stage)
	w := p.world
	space := p.world.space
	now := p.Now()
	from := p.Position()
	to := space.Position(m, now)
	limit := w.topSpeed + w.closingSpeed()
	gap := space.Distance(from, to)
	next := sim.Never
	if w.earth { // where distances and speeds are over the ground, unless the way is vertical
		gap = fp.Norm(gap, to.Z-from.Z)
	}
	reachable := space.Distance(r.Anchor, to) <= limit*now.Sub(r.Published).Seconds()
	r.Carried = m
	switch {
	case gap > touching && (gap > limit*w.lookahead.Seconds() || !reachable):
		next = now.Add(sim.FromSeconds(fp.Unfused(spare*gap)/w.closingSpeed()) + 1)
		to = space.Position(m, next)
		way := cmp.Or(space.Distance(from, to), math.Abs(to.Z-from.Z))
		m = space.Toward(from, to, min(way/next.Sub(now).Seconds(), limit), now)
		m.Stop = max(m.Stop, next.Add(1)) // or another event of that instant would find it at rest
	case stage == rideLeaving:
		p.setMotion(sim.At(to))
		p.Alight()
		return
	case m.Moving() && m.Stop > now:
		next = m.Stop
		if m.Start == 0 { // the engine takes a start of 0 for one that was not set
			m.Vel = space.Velocity(m, now)
			m.From = to
			m.Start = now
		}
	}
	p.setMotion(m)
	Reschedule(p, w.boarding.wake, &r.Wake, next)
}

// Stow makes a hidden platform part of another, with a motion. Call it again with each new motion.
// Until Alight, the results count neither the platform nor its strength.
func (p *Platform) Stow(in sim.EntityID, m sim.Motion) {
	tellCarrier(p, p.world.boarding.vanish, sim.None{})
	p.ride().Carrier = in
	p.follow(p.ride(), rideStowed, m)
}

// Alight ends Stow. The platform stands where it is.
func (p *Platform) Alight() {
	r := p.ride()
	p.setMotion(sim.At(p.Position()))
	Reschedule(p, p.world.boarding.wake, &r.Wake, sim.Never)
	p.setStage(r, rideFree)
	r.Carrier = 0
}

func tellCarrier[P any](p *Platform, e sim.Event[P], payload P) {
	if r := p.ride(); r != nil && r.Carrier != 0 && r.Stage <= rideAboard {
		e.Send(p.context, r.Carrier, p.world.lookahead, payload)
	}
}

// publishRide tells carrier and passengers of a change, and returns what all others see.
func (p *Platform) publishRide() public {
	if d := p.template.deck; d.template != nil && d.Of(p).Told != p.core.Motion {
		d.Of(p).Told = p.core.Motion
		tellPassengers(p, p.world.boarding.carry, p.core.Motion)
	}
	shown := p.published()
	if r := p.ride(); r != nil {
		if r.Shown != p.core.Public {
			tellCarrier(p, p.world.boarding.report, p.core.Public)
		}
		r.Anchor = p.Position()
		r.Published = p.Now()
		r.Shown = p.core.Public
		if p.Aboard() {
			shown.Side |= aboardBit
		}
	}
	return shown
}

// deck is the state of a carrier whose passengers live.
type deck struct {
	// Berths is in the order of boarding.
	Berths []berth
	// Told is the motion that the passengers know.
	Told sim.Motion
}

type berth struct {
	ID       sim.EntityID
	Template Template
	Public   public
}

// boarding holds the events and signals of a scenario in which platforms can be aboard others.
type boarding struct {
	request                          sim.Event[berth]
	carry                            sim.Event[sim.Motion]
	release                          sim.Event[release]
	report                           sim.Event[public]
	refuse, wake, quit, vanish, lose sim.Event[sim.None]
	boarded, launched, refused       Signal[carrierNews]
	departed                         Signal[recovery]
}

type release struct {
	Motion sim.Motion
	// State is a state of the passenger's template that holds only the variables to set.
	State []uint64
}

type carrierNews struct {
	Carrier sim.EntityID `param:"carrier" doc:"the carrier"`
}

func (p *Platform) berths() []berth {
	if p.template.deck.template == nil {
		return nil
	}
	return p.template.deck.Of(p).Berths
}

func (p *Platform) berthOf(id sim.EntityID) int {
	return slices.IndexFunc(p.berths(), func(b berth) bool { return b.ID == id })
}

// seeHere is See for the platform itself or for a passenger. Both are at the platform's position.
func (p *Platform) seeHere(b berth) sim.Seen {
	s := sim.Seen{
		ID:       b.ID,
		Position: p.Position(),
		Motion:   &p.core.Motion,
		Kind:     p.world.templates[b.Template-1].kind.Number(),
	}
	*(*public)(unsafe.Pointer(&s.Public)) = b.Public
	return s
}

func (p *Platform) passengers() (list []Contact) {
	for _, b := range p.berths() {
		seen := p.seeHere(b)
		list = append(list, p.Contact(&seen))
	}
	return list
}

// stock spawns the passengers that a carrier starts with.
func (p *Platform) stock(c cargo) {
	t := p.world.templates[c.of-1]
	d := p.template.deck.Of(p)
	for range c.initial {
		b := berth{Template: c.of}
		b.ID = p.spawn(t, p.Position(), func(child *core) {
			b.Public, *t.rideIn(child) = child.Public, ride{
				Carrier: p.ID(),
				Carried: child.Motion,
				Shown:   child.Public,
				Stage:   rideAboard,
			}
		})
		d.Berths = append(d.Berths, b)
	}
}

func (p *Platform) admit(b berth) {
	w := p.world
	c, _ := p.template.cargo(b.Template)
	if !c.lives || *c.aboard(p) >= c.room {
		w.boarding.refuse.Send(p.context, b.ID, w.lookahead, sim.None{})
		return
	}
	*c.aboard(p)++
	p.template.deck.Of(p).Berths = append(p.berths(), b)
	w.boarding.carry.Send(p.context, b.ID, w.lookahead, p.core.Motion)
	w.recovered.Raise(p, recovery{b.ID, b.Template})
}

// release launches a passenger, with the motion that the carrier has at the end of the event.
func (p *Platform) release(i int, setVariables func(*core)) {
	b := p.berths()[i]
	state := make([]uint64, p.world.templates[b.Template-1].size/8+1)
	setVariables((*core)(unsafe.Pointer(&state[0])))
	p.vacate(i)
	p.AtEnd(func() {
		p.world.boarding.release.Send(p.context, b.ID, p.world.lookahead, release{p.core.Motion, state})
	})
}

func (p *Platform) vacate(i int) {
	b := p.berths()[i]
	c, _ := p.template.cargo(b.Template)
	*c.aboard(p)--
	p.template.deck.Of(p).Berths = slices.Delete(p.berths(), i, i+1)
	p.world.boarding.departed.Raise(p, recovery{b.ID, b.Template})
}

func tellPassengers[P any](p *Platform, e sim.Event[P], payload P) {
	for _, b := range p.berths() {
		e.Send(p.context, b.ID, p.world.lookahead, payload)
	}
}
