package sensing

import (
	"math"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/models/platforms/internal/builtin"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// budget is the link budget of a radio that has a power. The sender computes the power that reaches
// a receiver, and the receiver computes its own noise.
type budget struct {
	*antenna
	sends *emitter
	// reach is the farthest that any peer can hear the radio.
	reach  float64
	arrive *platform.Arrival[wave]
	// snr is the signal-to-noise ratio of the last message received, in dB.
	snr platform.State[float64]
	// isStill is set if there are jammers, and neither they nor the radio can move.
	isStill bool
}

// wave is a packet together with the signal that carries it to the receiver.
type wave struct {
	Packet           packet
	From             sim.Vec
	Power, Frequency float64
}

func (r *radio) installBudget() {
	slot, set := r.slot, r.set
	b := &budget{
		antenna: newAntenna(slot, set.antennaSettings, set.receiverSettings),
		sends:   newEmitter(slot, set.antennaSettings, set.Antenna),
		snr:     platform.DefineState[float64](slot),
	}
	b.needThreshold()
	r.budget = b
	b.sight = r.sight
	b.height = set.Antenna
	b.sends.power /= b.losses
	if set.Beamwidth == 0 {
		b.beamwidth = 360
		warnUnless(slot, false, "add a beamwidth", "sidelobes")
	}
	b.arrive = platform.DefineDelivery(slot, "wave",
		func(p *platform.Platform, w wave) {
			if !slot.Working(p) || r.networkOf(p) != w.Packet.Network {
				return
			}
			if snr := w.Power / b.noiseWith(p, &w); snr >= b.least {
				*b.snr.Of(p) = toDecibels(snr)
				r.receive(p, w.Packet)
			}
		})
	platform.Attribute(slot, "snr", "dB", "the signal-to-noise ratio of the last message that it received",
		func(p *platform.Platform) float64 { return *b.snr.Of(p) })
}

// reception is all that the noise of a radio depends on, if the budget has isStill set.
type reception struct {
	// revision is that of the jammers.
	revision  uint64
	frequency float64
	// from is zero unless the antenna has a beam.
	from sim.Vec
}

// lastNoise is the sim.Memo that saves adding up the same jammers for each message.
type lastNoise struct {
	reception
	noise float64
}

// noiseWith returns the total noise in W while the radio receives a wave.
func (b *budget) noiseWith(p *platform.Platform, w *wave) float64 {
	if !b.isStill {
		return b.noiseToward(p, w.From, b.jams(p, w.Frequency))
	}
	now := reception{revision: p.Revision(b.jamming), frequency: w.Frequency}
	if b.beamwidth < 360 {
		now.from = w.From
	}
	last := sim.Memo[lastNoise](p.Context(), b)
	if last.reception != now { // no frequency is 0, so a new memo never matches
		*last = lastNoise{now, b.noiseToward(p, w.From, b.jams(p, w.Frequency))}
	}
	return last.noise
}

// matchBudgets drops the peers that the radio cannot talk to because only one of the two has a
// power. If the radio has a power, it also derives the radio's range.
func (r *radio) matchBudgets() {
	r.peers = slices.DeleteFunc(r.peers, func(o *radio) bool {
		if r.budget == nil && o.budget != nil && r.variable == nil && o.variable == nil {
			r.slot.Errorf("set a power for it too, or put it on another network",
				"%s has no power setting, unlike %s on the same network", r.slot, o.slot)
		}
		return (r.budget == nil) != (o.budget == nil)
	})
	b := r.budget
	if b == nil {
		return
	}
	var frequencies []float64
	for _, o := range r.peers {
		needed := o.budget.least * o.budget.noise * o.budget.losses / o.budget.gain
		b.reach = max(b.reach, b.sends.reach(needed))
		frequencies = append(frequencies, o.budget.sends.frequency)
	}
	apart := func(o *radio) bool {
		return o.variable == nil && o.budget.sends.share(r.set.Frequency, r.set.Bandwidth) == 0
	}
	i := slices.IndexFunc(r.peers, apart)
	if i >= 0 && r.variable == nil && r.peers[i].number < r.number {
		r.slot.Setting("frequency").Warn(warning.DoubtfulValue,
			"unless these are the two directions of one link, put the radios on different networks",
			"%s shares no band with %s, but they hear each other because they are on the same network",
			r.slot, r.peers[i].slot)
	}
	b.findJammers(frequencies...)
	r.slot.Later(func() { // after the other parts have declared what they move or carry
		canMove := func(e *emitter) bool { return e.slot.CanMove() }
		b.isStill = b.jammers != nil && !r.slot.CanMove() && !slices.ContainsFunc(b.jammers, canMove)
	})
}

// reachOf returns how far the radio sends.
func (r *radio) reachOf(p *platform.Platform) float64 {
	reach := math.Inf(1)
	if r.set.Range.Word() == "" {
		reach = builtin.Bounded(r.set.Range.Of(p), r.set.Range)
	}
	if r.budget != nil {
		reach = min(reach, r.budget.reach)
	}
	return reach
}

// send sends a packet to a receiver, unless the signal would be too weak even without jamming.
func (b *budget) send(p *platform.Platform, to receiver, delay sim.Duration, k *packet) {
	theirs := to.radio.budget
	power := b.sends.at(to.distance) * theirs.gain / theirs.losses
	if power/theirs.noise >= theirs.least {
		theirs.arrive.Send(p, to.id, delay,
			wave{*k, p.Position(), power, b.sends.frequency})
	}
}
