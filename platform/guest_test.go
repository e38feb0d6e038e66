package platform_test

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

// nest spawns a platform that hides as it starts, and shows itself after a time that the nest has
// put into its state.
func nest() platform.Part {
	type settings struct{ Of platform.Template }
	return platform.DefinePart(platform.About{Name: "nest"}, func(s *platform.Slot, set *settings) {
		var sleep platform.State[sim.Duration]
		woken := platform.DefineCommonSignal[sim.None](s, "woken", "")
		s.Guests("egg", func(guest *platform.Slot) {
			if guest.Template() != set.Of {
				return
			}
			sleep = platform.DefineState[sim.Duration](guest)
			wake := platform.DefineEvent(guest, "wake", sim.Planned, func(p *platform.Platform, _ sim.None) { p.Show() })
			guest.OnStart(func(p *platform.Platform) { p.Hide() })
			guest.OnSwitch(func(p *platform.Platform, working bool) {
				if working {
					woken.Raise(p, sim.None{})
				} else {
					wake.ScheduleAt(p.Context(), p.Since().Add(*sleep.Of(p)), sim.None{})
				}
			})
		})
		platform.Command(s, "lay", "", func(p *platform.Platform, _ sim.None) {
			sleep.Spawn(p, p.Position(), 2*p.World().StrengthOf(set.Of), 7*sim.Second)
		})
	})
}

func TestAPartCanBeAGuestInAnotherTemplate(t *testing.T) {
	r := platformtest.New(t, platform.NewModel(sim.Model{Name: "platforms"}, nest()), `
end: 1 min
templates:
  hen: {parts: {nest: {is: nest, of: chick}}, rules: [{at: 3 s, do: nest.lay()}]}
  chick: {strength: 4, rules: [{on: woken, do: "observe(awake, now); observe(size, strength)"}]}
platforms: [{template: hen}]
`).Run(2)
	r.Expect("awake.sum", 10, 0)
	r.Expect("size.sum", 8, 0)
}
