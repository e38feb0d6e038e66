package platform_test

import (
	"fmt"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/platform"
	"github.com/simnode/simnode/sim"
)

type levelSettings struct{ Level platform.Number }

// indicator is a user's part that shows its setting in a gauge.
func indicator() platform.Part {
	about := platform.About{Name: "indicator", Author: "test", Version: 1, Summary: "shows a level"}
	return platform.DefinePart(about, func(s *platform.Slot, set *levelSettings) {
		level := platform.DefineSeries[sim.None](s, sim.GaugeSeries, "level", "", "")
		show := func(p *platform.Platform) { level.Set(p.Context(), sim.None{}, set.Level.Of(p)) }
		s.OnStart(show)
		s.Follow("level", set.Level, show)
	})
}

func TestAPartFollowsASettingExactlyIfThatStepsWithTheTime(t *testing.T) {
	for level, mean := range map[string]float64{
		"a(now)":                              2.2,
		"a(now + late)":                       2.2,
		"a(now) * b(now)":                     3.4,
		"max(a(now), b(now)) + randint(1, 1)": 3.6,
		"round(a(now) / 3)":                   0.6,
		"both(now)":                           3.8,
		"b(a(now) * 4 s)":                     2.2,
		"4 if now >= 15 s else 0":             1,
		"a(now) if b(now) == 1 else 0":        1.75,
		"slope(now)":                          0, // these are read only at the start
		"a(now + uniform(0 s, 1 s))":          1,
		"a(tank.level / (1 kg/s))":            1,
	} {
		t.Run(level, func(t *testing.T) {
			platformtest.New(t, platforms.Model(indicator()), fmt.Sprintf(`
end: 20 s
tables:
  a: {repeat: 10 s, rows: {0 s: 1, 4 s: 3}}
  b: {rows: {0 s: 1, 11 s: 3, 15 s: 1, 19 s: 5}}
  slope: {between: linear, rows: {0 s: 0, 20 s: 20}}
functions:
  both(t): a(t) + b(t)
templates:
  panel:
    vars: {late: 3 s}
    parts:
      tank: {is: store, capacity: 100 kg}
      d: {is: indicator, level: "%s"}
platforms: [{template: panel}]
`, level)).Run().Expect("panel.d.level.mean", mean, 1e-12)
		})
	}
}
