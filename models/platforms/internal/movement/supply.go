package movement

import (
	"cmp"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/base/rounding"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// SupplySettings is embedded in the settings of the mover and the driver.
type SupplySettings struct {
	Store       string        `optional:"yes" doc:"the store that supplies it, if there are several"`
	Consumption scenario.Node `optional:"yes" read:"steps" doc:"the amount consumed per unit of distance, such as 0.1 L/km"`
	Drain       scenario.Node `optional:"yes" read:"steps" doc:"the amount consumed per unit of time while moving, such as 2 kW"`
}

// Supply is how a mover draws on a store.
type Supply struct {
	store platform.Store
	state platform.State[supplyState]
}

type supplyState struct {
	// Consumption is by the metre and Drain by the second. Load is what both come to at present.
	Consumption, Drain, Load float64
}

// FindSupply returns nil if the part draws on no store. steer is called whenever Allows or Limit
// may have changed, and when a setting steps.
func FindSupply(slot *platform.Slot, set SupplySettings, steer func(*platform.Platform)) *Supply {
	if !set.Consumption.Exists() && !set.Drain.Exists() {
		if slot.Setting("store").Exists() {
			slot.Setting("store").Errorf("add a consumption or a drain", "the mover consumes nothing from this store")
		}
		return nil
	}
	store, ok := platform.Need[platform.Store](slot, platform.StoreRole, "store")
	if !ok {
		return nil
	}
	u := &Supply{store, platform.DefineState[supplyState](slot)}
	rate := func(node scenario.Node, per string) platform.Number {
		n := slot.Number(node, cmp.Or(store.Unit(), "1")+per)
		if _, high := n.Range(); high < 0 {
			node.Errorf("to fill the store, set a negative drain on it", "a mover cannot consume a negative amount")
		}
		return n
	}
	consumption, drain := rate(set.Consumption, "/m"), rate(set.Drain, "/s")
	slot.OnStart(func(p *platform.Platform) {
		*u.state.Of(p) = supplyState{Consumption: max(consumption.Of(p), 0), Drain: max(drain.Of(p), 0)}
	})
	slot.Follow("consumption", consumption, func(p *platform.Platform) {
		u.state.Of(p).Consumption = max(consumption.Of(p), 0)
		steer(p)
	})
	slot.Follow("drain", drain, func(p *platform.Platform) {
		u.state.Of(p).Drain = max(drain.Of(p), 0)
		steer(p)
	})
	store.Emptied().Listen(slot, func(p *platform.Platform, _ *sim.None) { steer(p) })
	store.Revived().Listen(slot, func(p *platform.Platform, _ *sim.None) { steer(p) })
	return u
}

// Allows reports whether there is something to move on. Like the other methods, it accepts nil.
func (u *Supply) Allows(p *platform.Platform) bool {
	return u == nil || u.store.Level(p) > 0 || u.store.Inflow(p) > 0
}

// Limit returns as much of a speed as the store can supply. On an empty store with a weak inflow,
// that is the mean speed of a mover that stops and starts ever more quickly.
func (u *Supply) Limit(p *platform.Platform, speed float64) float64 {
	if u == nil || !u.lacks(p, speed) {
		return speed
	}
	return fp.Unfused(speed * (u.store.Inflow(p) / u.need(p, speed)))
}

// need returns what a speed takes in a second.
func (u *Supply) need(p *platform.Platform, speed float64) float64 {
	s := u.state.Of(p)
	return s.Drain + fp.Unfused(s.Consumption*speed)
}

func (u *Supply) lacks(p *platform.Platform, speed float64) bool {
	return u.store.Level(p) == 0 && rounding.Amount.Less(u.store.Inflow(p), u.need(p, speed))
}

// Draw loads the store for a part that wants to go at a speed, and has a motion that may end at the
// position to. A part that lacks its supply keeps the whole load on the store, which so stays empty.
func (u *Supply) Draw(p *platform.Platform, motion sim.Motion, to sim.Vec, wanted float64) {
	if u == nil {
		return
	}
	if !u.lacks(p, wanted) {
		u.load(p, u.need(p, paidSpeed(p, motion, to)))
		return
	}
	if u.state.Of(p).Load == 0 {
		u.store.Lack(p)
	}
	u.load(p, u.need(p, wanted))
}

// paidSpeed returns the speed of a motion, less the share by which its last tick takes it past its
// end. A leg then consumes just what its length takes.
func paidSpeed(p *platform.Platform, motion sim.Motion, to sim.Vec) float64 {
	speed := p.World().Speed(motion, p.Now())
	seconds := motion.Stop.Sub(motion.Start).Seconds()
	mean := p.World().Space().Distance(motion.From, to) / seconds
	if rounding.Amount.Less(mean, speed) && (speed-mean)*seconds < speed*2e-9 {
		return mean
	}
	return speed
}

// Rest takes the load off the store.
func (u *Supply) Rest(p *platform.Platform) {
	if u != nil {
		u.load(p, 0)
	}
}

func (u *Supply) load(p *platform.Platform, load float64) {
	if s := u.state.Of(p); load != s.Load {
		// Removing the old load before adding the new one leaves no rounding error in the store's
		// load.
		u.store.Load(p, -s.Load)
		u.store.Load(p, load)
		s.Load = load
	}
}
