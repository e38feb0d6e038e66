package sensing

import (
	"slices"

	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type radioSettings struct {
	Range   platform.Number               `unit:"m" min:"0 m" enum:"horizon,unlimited" default:"unlimited" read:"use" doc:"the transmission range: a length, horizon or unlimited; unlimited with no power setting acts like a wire"`
	Horizon bool                          `default:"false" doc:"whether the horizon also limits a range given as a length; faster than \"range: horizon\" in a large space"`
	Antenna float64                       `unit:"m" min:"0 m" default:"2 m" doc:"the height of its antenna above the platform, or above the terrain if that is higher"`
	Terrain string                        `optional:"yes" doc:"the terrain that blocks its transmissions, or none; defaults to the scenario's terrain"`
	Delay   platform.Number               `unit:"s" optional:"yes" read:"use" doc:"the time from sending to arrival; by default 0 with lookahead 0, and otherwise 100 ms, or the key lookahead if that is shorter. Unless the lookahead is 0, it needs a minimum above 0, as in 10 ms + exponential(1 s)"`
	Loss    platform.Formula[radioSignal] `min:"0" max:"1" default:"0" doc:"the probability that a receiver misses its message; can use it.distance if a range is set"`
	Network string                        `default:"common" doc:"the network on which it sends and receives, or a variable that holds its name"`
	Relay   bool                          `default:"false" doc:"whether it forwards the messages that it receives"`
	Hops    int                           `min:"1" max:"1000" default:"8" doc:"the maximum number of hops that its own messages make through relays"`

	antennaSettings
	receiverSettings
}

// radioSignal is what the setting loss knows of a link.
type radioSignal struct {
	Distance float64 `param:"distance" unit:"m" doc:"the distance to the receiver"`
}

type radioState struct {
	Sent, Received, Relayed int
	// Known holds the messages of which a relay may still bring a copy, in the order of compare.
	Known []flood
	// Links holds the last transmitters that it has heard, the latest first.
	Links []radioLink
}

type radioLink struct {
	From sim.EntityID
	At   sim.Time
}

const maxRadioLinks = 8

// packet is a message on its way. It has no padding.
type packet struct {
	Message platform.Message
	Network platform.Text
	// To and Group say for whom it is, unless they are 0.
	To    sim.EntityID
	Group platform.Group
	// Hops is the number of links that it may still cross.
	Hops  int64
	Flood flood
}

type waitingPacket struct {
	Packet packet
	Since  sim.Time
}

type radio struct {
	slot  *platform.Slot
	set   *radioSettings
	state platform.State[radioState]
	inbox *platform.Inbox
	sight lineOfSight
	// network is the fixed one, unless there is a variable.
	network  platform.Text
	variable func(*platform.Platform) platform.Text

	arrive *platform.Arrival[packet]
	// retry ends the wait for the first lookahead.
	retry sim.Event[waitingPacket]
	// budget is nil unless the radio has a power.
	budget *budget
	radioReach
}

func RadioPart() platform.Part {
	return platform.DefinePart(platform.About{
		Name: "radio", Role: platform.RadioRole, Author: builtin.Author, Version: 1,
		Summary: "sends messages to the radios of other platforms on its network, over the air or by wire",
		Doc: "Each message type is an event on the receiver, as in \"on: vhf.sighting\". The sender's range, terrain, " +
			"delay and loss apply, using the positions at the time of sending. The horizon is computed for both antennas, " +
			"on an earth with 4/3 of its true radius. A radio with unlimited range and no power setting ignores terrain. A " +
			"radio that is not working neither sends nor receives. Each radio receives a message only once, however many " +
			"relays forward it. If there are relays, delays must also have a maximum value.\n\n" +
			"A platform becomes reachable one lookahead after it is spawned. At the start of the run, a radio with a range " +
			"waits one lookahead for the other platforms to become visible. Its messages therefore arrive after two " +
			"lookaheads at the earliest, or after one lookahead plus its minimum delay if that is shorter. They are " +
			"dropped if its platform is removed during the wait.\n\n" +
			"If a power is set, a message arrives only if its signal-to-noise ratio, including jamming, is high enough for " +
			"the receiver. The receiver's snr attribute then contains that ratio.",
		Example: "{is: radio, range: horizon, delay: 2 s, loss: 0.05}",
	}, installRadio)
}

func installRadio(slot *platform.Slot, set *radioSettings) {
	r := &radio{slot: slot, set: set, state: platform.DefineState[radioState](slot), inbox: slot.Inbox(),
		network: slot.World().Text(set.Network), variable: slot.TextVariable(set.Network, slot.Setting("network"))}
	if r.variable == nil && set.Network != "common" { // the default cannot be renamed
		slot.DeclareShared(slot.Setting("network"), "network")
	}
	r.arrive = platform.DefineDelivery(slot, "arrive", r.receive)
	slot.JoinsQueues()
	slot.Provide(r)
	reporters := platform.Shared[senders](slot)
	reporters.radios = append(reporters.radios, r)
	if r.wired() {
		slot.SendsAnywhere()
	} else {
		r.sight.horizon, r.sight.slant = set.Horizon || set.Range.Word() == "horizon", slot.World().Slant()
		r.retry = platform.DefineEvent(slot, "send", sim.Interaction, func(p *platform.Platform, k waitingPacket) {
			r.spread(p, k.Packet, k.Since)
		})
		if set.Terrain != "none" {
			r.sight.terrain, _ = platform.Find[platform.Terrain](slot, platform.TerrainRole, "terrain")
		}
	}
	if warnUnless(slot, r.hasPower(), "add a power", waveSettings()...); r.hasPower() {
		r.installBudget()
	}
	r.declareLimits()
	r.declareNames()
	r.joinOthers()
	recent := sim.Duration(slot.Builder().PeekEnd()) / 50
	slot.Draw(func(p *platform.Platform) (figures []platform.Figure) {
		for _, link := range r.state.Of(p).Links {
			if p.Now().Sub(link.At) <= recent {
				figures = append(figures, platform.Figure{Layer: "links", To: link.From})
			}
		}
		return figures
	})
	r.declareForks()
}

func (r *radio) declareNames() {
	type send struct {
		Message  platform.Message `param:"message" doc:"the message, created by calling its message type by name"`
		To       sim.EntityID     `param:"to" optional:"yes" doc:"send only to this platform"`
		Group    platform.Group   `param:"group" optional:"yes" doc:"send only to this group"`
		HasTo    bool             `given:"to"`
		HasGroup bool             `given:"group"`
	}
	const sendDoc = "sends a message to all platforms in range, or to one platform or group among them"
	platform.Command(r.slot, "send", sendDoc, func(p *platform.Platform, a send) {
		if !((a.HasTo && a.To == 0) || (a.HasGroup && a.Group == 0)) { // nobody is not everybody
			r.send(p, packet{Message: a.Message, To: a.To, Group: a.Group})
		}
	}).OnUse(func(u platform.Use) {
		if u.Has("to") && u.Has("group") {
			u.Errorf("keep one", "send cannot have both \"to\" and \"group\"")
		}
		if t := u.Message; t != nil {
			r.needsListener(t, "give a radio on that network a rule such as \"on: "+r.slot.Name()+"."+t.Name+"\"", u.Errorf)
		}
	})
	platform.Attribute(r.slot, "sent", "", "the number of messages that it has sent",
		func(p *platform.Platform) int { return r.state.Of(p).Sent })
	platform.Attribute(r.slot, "received", "", "the number of messages that it has received for a rule or part",
		func(p *platform.Platform) int { return r.state.Of(p).Received })
	platform.Attribute(r.slot, "relayed", "", "the number of messages that it has forwarded",
		func(p *platform.Platform) int { return r.state.Of(p).Relayed })
}

func (r *radio) wired() bool    { return r.set.Range.Word() == "unlimited" && !r.hasPower() }
func (r *radio) hasPower() bool { return r.set.Power > 0 }

func (r *radio) networkOf(p *platform.Platform) platform.Text {
	if r.variable != nil {
		return r.variable(p)
	}
	return r.network
}

func (r *radio) Inbox() *platform.Inbox                        { return r.inbox }
func (r *radio) Send(p *platform.Platform, m platform.Message) { r.send(p, packet{Message: m}) }

func (r *radio) send(p *platform.Platform, k packet) {
	if !r.slot.Working(p) {
		return
	}
	state := r.state.Of(p)
	state.Sent++
	k.Network, k.Hops = r.networkOf(p), 1
	if r.floodLasts > 0 {
		k.Hops = int64(r.set.Hops)
		k.Flood = flood{p.ID(), r.number, int64(state.Sent), p.Now().Add(r.floodLasts).Add(p.World().Lookahead().Mul(2))}
	}
	r.transmit(p, k)
}

// transmit sends a packet over one link, as soon as the receivers can be seen.
func (r *radio) transmit(p *platform.Platform, k packet) {
	if visible := sim.Time(max(p.World().Lookahead(), 1)); !r.wired() && p.Now() < visible {
		r.retry.ScheduleAt(p.Context(), visible, waitingPacket{k, p.Now()})
		return
	}
	r.spread(p, k, p.Now())
}

// drawDelay returns the time from sending a packet to its arrival.
func (r *radio) drawDelay(p *platform.Platform) sim.Duration {
	if !r.set.Delay.Given() {
		return p.World().UsualDelay()
	}
	return r.set.Delay.Duration(p)
}

// spread sends a packet to all that receive it, with a delay that counts from a time.
func (r *radio) spread(p *platform.Platform, k packet, since sim.Time) {
	delay := max(r.drawDelay(p)-p.Now().Sub(since), min(p.World().Lookahead(), r.leastDelay))
	if p.Now().Add(delay) == sim.Never {
		return
	}
	k.Hops--
	// All are found first, since the formula of the loss may itself look at platforms.
	for _, to := range r.appendReceivers(make([]receiver, 0, 16), p, &k) {
		switch loss := r.set.Loss.Of(p, radioSignal{to.distance}); {
		case loss != 0 && p.Rand().Bernoulli(loss):
		case r.budget != nil:
			r.budget.send(p, to, delay, &k)
		default:
			to.radio.arrive.Send(p, to.id, delay, k)
		}
	}
}

// receiver is the radio of one platform.
type receiver struct {
	radio    *radio
	id       sim.EntityID
	distance float64
}

// appendReceivers appends the radios in reach that may have a use for a packet.
func (r *radio) appendReceivers(list []receiver, p *platform.Platform, k *packet) []receiver {
	audience := &r.audiences[k.Message.Type]
	if r.wired() {
		for _, to := range audience.radios {
			for _, id := range to.onWire(p, k) {
				if id != p.ID() && to.wants(id, k) {
					list = append(list, receiver{to, id, 0})
				}
			}
		}
		return list
	}
	from, reach := r.sight.raised(p.Position(), r.set.Antenna), r.reachOf(p)
	near := r.inRange(p, k, audience, r.sight.groundReach(reach))
	for i := range near {
		other, distance := &near[i], near[i].Distance
		if r.sight.slant {
			if distance = p.World().Range(p.Position(), other.Position); distance > reach {
				continue
			}
		}
		for _, to := range audience.radios {
			if to.slot.Template() == p.World().TemplateOf(other) && to.wants(other.ID, k) &&
				r.sight.clear(from, r.sight.raised(other.Position, to.set.Antenna), other.Distance) {
				list = append(list, receiver{to, other.ID, distance})
			}
		}
	}
	return list
}

// passesOn reports whether the radio would pass on a packet.
func (r *radio) passesOn(k *packet) bool { return r.set.Relay && k.Hops > 0 }

// wants reports whether the radio of a platform may have a use for a packet.
func (r *radio) wants(id sim.EntityID, k *packet) bool {
	return id != k.Flood.Origin && (r.variable != nil || r.network == k.Network) &&
		(r.passesOn(k) || (r.hears[k.Message.Type] && (k.To == 0 || k.To == id)))
}

// onWire returns the platforms with this radio that a packet may be for.
func (r *radio) onWire(p *platform.Platform, k *packet) []sim.EntityID {
	switch {
	case k.To == 0 || r.passesOn(k):
		return r.roll.All(p)
	case r.roll.Has(p, k.To):
		return []sim.EntityID{k.To}
	}
	return nil
}

// inRange returns the possible receivers of a packet whose Space.Distance is within reach.
func (r *radio) inRange(p *platform.Platform, k *packet, a *radioAudience, reach float64) []sim.Seen {
	if k.To == 0 || k.Hops > 0 {
		return p.Near(reach, a.platforms)
	}
	if other, ok := p.SeeNear(k.To, reach, a.platforms); ok {
		return []sim.Seen{other}
	}
	return nil
}

func (r *radio) receive(p *platform.Platform, k packet) {
	state := r.state.Of(p)
	if !r.slot.Working(p) || r.networkOf(p) != k.Network || (k.Flood.Origin != 0 && !state.learn(k.Flood, p.Now())) {
		return
	}
	mine := r.hears[k.Message.Type] && (k.To == 0 || k.To == p.ID()) && (k.Group == 0 || p.In(k.Group))
	onward := r.passesOn(&k) && k.To != p.ID()
	if mine {
		state.Received++
		r.inbox.Deliver(p, k.Message)
	}
	if onward {
		state.Relayed++
		r.transmit(p, k)
	}
	if mine || onward {
		state.link(p.Sender(), p.Now())
	}
}

func (s *radioState) link(from sim.EntityID, now sim.Time) {
	s.Links = slices.DeleteFunc(s.Links, func(l radioLink) bool { return l.From == from })
	s.Links = slices.Insert(s.Links[:min(len(s.Links), maxRadioLinks-1)], 0, radioLink{from, now})
}
