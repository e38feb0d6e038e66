package movement

import (
	"cmp"

	"github.com/simnode/simnode/fp"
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

// FindSupply returns nil if the part draws on no store. steer is called when the store becomes
// empty, when it is refilled, and when a setting steps.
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
	store.Refilled().Listen(slot, func(p *platform.Platform, _ *sim.None) {
		if u.state.Of(p).Load == 0 {
			steer(p)
		}
	})
	return u
}

// Allows reports whether there is something to move on. The supply may be nil.
func (u *Supply) Allows(p *platform.Platform) bool { return u == nil || u.store.Level(p) > 0 }

// Draw loads the store with what a motion takes.
func (u *Supply) Draw(p *platform.Platform, motion sim.Motion) {
	if u == nil {
		return
	}
	s, load := u.state.Of(p), 0.0
	if motion.Moving() {
		load = s.Drain + fp.Unfused(s.Consumption*p.World().Speed(motion, p.Now()))
	}
	if load != s.Load {
		// Removing the old load before adding the new one leaves no rounding error in the store's
		// load.
		u.store.Load(p, -s.Load)
		u.store.Load(p, load)
		s.Load = load
	}
}
