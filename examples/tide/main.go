// Command tide is simnode with a service and a part of its own.
package main

import (
	"math"

	"github.com/simnode/simnode/cli/light"
	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

func main() { light.Main(append(models.All(), platforms.Model(tideService(), meterPart()))...) }

// sea is what a service with the role "sea" provides.
type sea interface{ Level(at sim.Time) float64 }

type tide struct {
	Amplitude float64      `unit:"m" min:"0 m" doc:"the height of high water"`
	Period    sim.Duration `default:"12 h" above:"0 s" doc:"the time between high waters"`
}

func (t *tide) Level(at sim.Time) float64 {
	return fp.Unfused(t.Amplitude * fp.Sin(2*math.Pi*at.Seconds()/t.Period.Seconds()))
}

func tideService() platform.Part {
	about := platform.About{Name: "tide", Role: "sea", Summary: "raises and lowers the sea",
		Author: "the harbour office", Version: 1, Example: "{is: tide, amplitude: 2 m}"}
	return platform.DefineService(about, func(s *platform.Slot, t *tide) { s.Provide(t) })
}

type meterSettings struct {
	Takes sim.Duration    `default:"1 min" min:"0 s" doc:"how long a measurement takes"`
	Error platform.Number `unit:"m" default:"0 m" read:"use" doc:"what is added to each reading"`
	Sea   string          `optional:"yes" doc:"the service to read, if there are several"`
}

type reading struct {
	Level float64 `param:"level" unit:"m" doc:"the level of the sea"`
}

func meterPart() platform.Part {
	about := platform.About{Name: "meter", Summary: "measures the level of the sea",
		Author: "the harbour office", Version: 1, Example: "{is: meter, takes: 5 min}"}
	return platform.DefinePart(about, func(s *platform.Slot, set *meterSettings) {
		water, _ := platform.Need[sea](s, "sea", "sea") // without one, there is no run
		last := platform.DefineState[reading](s)
		measured := platform.DefineSignal[reading](s, "measured", "a measurement has ended")
		done := platform.DefineEvent(s, "done", sim.Planned, func(p *platform.Platform, _ sim.None) {
			if s.Working(p) {
				last.Of(p).Level = water.Level(p.Now()) + set.Error.Of(p)
				measured.Raise(p, *last.Of(p))
			}
		})
		platform.Command(s, "measure", "starts a measurement", func(p *platform.Platform, _ sim.None) {
			done.Schedule(p.Context(), set.Takes, sim.None{})
		})
		platform.Attribute(s, "level", "m", "the last reading", func(p *platform.Platform) float64 { return last.Of(p).Level })
	})
}
