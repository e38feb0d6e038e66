package summary

import (
	"math"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// shop is a run of calls that arrive at random.
type shop struct {
	// share is the load at an hour since the start, as a share of the peak.
	share       func(hour float64) float64
	perDay      int64
	end, warmUp sim.Duration
}

func (s shop) setup(b *sim.Builder, _ *struct{}) error {
	doors := sim.DefineKind[int](b, "door", "")
	call := sim.DefineEvent[sim.None](b, "call", sim.Planned)
	calls := sim.DefineCounter(b, "calls", "", "")
	sim.Handle(doors, call, func(c *sim.Context, _ *int, _ sim.None) {
		if c.Rand().Float64() < s.share(c.Now().Seconds()/3600) {
			calls.Add(c, 1)
		}
		c.Again(c.Rand().ExpDuration(sim.Day / sim.Duration(s.perDay)))
	})
	call.Init(b, sim.Add(doors, sim.Vec{}, 0), 0, sim.None{})
	return nil
}

func (s shop) warnings(t *testing.T, seed uint64, isSteady bool) string {
	t.Helper()
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	model := sim.Define(sim.Model{Name: "shop"}, s.setup)
	p, err := sim.NewProgram(model, &struct{}{}, sim.Space{}, seed, sim.Time(s.end))
	check(err)
	p.WarmUp = sim.Time(s.warmUp)
	r := Run{Scenario: &scenario.Scenario{Program: p, SteadyState: isSteady}}
	r.Recorder, err = record.New(p, record.Options{})
	check(err)
	r.Outcome, err = node.Run(t.Context(), p, node.Options{Sink: r.Recorder})
	check(err)
	check(r.Recorder.Finish(r.Outcome.End))
	summary, err := r.Write()
	check(err)
	return strings.Join(summary.Warnings, "\n")
}

func TestASteadyStateUnderALoadThatFollowsTheCalendarIsNamed(t *testing.T) {
	quietFor := func(quiet, of float64) func(float64) float64 {
		return func(hour float64) float64 {
			if math.Mod(hour, of) < quiet {
				return 0.1
			}
			return 1
		}
	}
	night := quietFor(8, 24)
	wave := func(hour float64) float64 { return (2 + sim.Sin(hour*math.Pi/12)) / 3 }
	constant := func(float64) float64 { return 1 }
	rising := func(hour float64) float64 { return hour / 200 }
	for name, c := range map[string]struct {
		shop
		want string
	}{
		"nights":          {shop{night, 1000, 7 * sim.Day, 0}, "series calls repeats every day"},
		"a wave":          {shop{wave, 1000, 370 * sim.Hour, 5 * sim.Hour}, "run for at least 20 days"},
		"weekends":        {shop{quietFor(48, 168), 100, 60 * sim.Day, 0}, "repeats every week"},
		"one night":       {shop{night, 3000, sim.Day, 0}, "cannot tell from a quiet night"},
		"many days":       {shop{night, 300, 20 * sim.Day, 0}, ""},
		"twelve weeks":    {shop{night, 300, 84 * sim.Day, 0}, ""},
		"a given warm-up": {shop{quietFor(8, 1000), 3000, sim.Day, 8 * sim.Hour}, ""},
		"a real warm-up":  {shop{quietFor(8, 1000), 1000, 4 * sim.Day, 0}, ""},
		"constant":        {shop{constant, 1000, 3 * sim.Day, 0}, ""},
		"constant day":    {shop{constant, 3000, sim.Day, 0}, ""},
		"rare":            {shop{constant, 3, 3 * sim.Day, 0}, ""},
		"rising":          {shop{rising, 1000, 8 * sim.Day, 0}, ""},
	} {
		for seed := range uint64(5) {
			got := c.warnings(t, seed, true)
			if !strings.Contains(got, c.want) || (c.want == "" && got != "") {
				t.Errorf("%s, seed %d: got %q, want %q", name, seed, got, c.want)
			}
		}
		if got := c.warnings(t, 1, false); got != "" {
			t.Errorf("%s, without the key: %s", name, got)
		}
	}
}
