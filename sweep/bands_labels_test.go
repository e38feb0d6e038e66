package sweep

import (
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

func TestALabelThatSomeRunsLackCountsAsZeroExceptInASample(t *testing.T) {
	for kind, want := range map[sim.SeriesKind]Number{sim.CounterSeries: 2, sim.SampleSeries: 6} {
		var l labelTallies
		for replication := range 3 {
			c := curveOf(kind, 1, sim.Stats{Bins: []float64{6}, BinCounts: []int64{1}})
			if replication == 1 {
				c.Labels = []LabelCurve{{"rare", c.Values}}
			}
			l.add(replication, c, false)
		}
		if got := l.tallies["rare"].distributions(0.95)[0].Mean; got != want {
			t.Errorf("%v: the mean is %v, want %v", kind, got, want)
		}
	}
}

// clinic counts, each day, 1 young case and a Poisson number of old ones with the mean 50.
func clinic() sim.Model {
	return sim.Define(sim.Model{Name: "clinic"}, func(b *sim.Builder, _ *struct{}) error {
		cases := sim.DefineLabeledCounter(b, "cases", "", "", []string{"young", "<old>"})
		kind := sim.DefineKind[int](b, "clinic", "")
		count := sim.DefineEvent[sim.None](b, "count", sim.Planned)
		sim.Handle(kind, count, func(c *sim.Context, _ *int, _ sim.None) {
			cases.Add(c, 0, 1)
			cases.Add(c, 1, int64(c.Rand().Poisson(50)))
			c.Again(24 * sim.Hour)
		})
		count.Init(b, sim.Add(kind, sim.Vec{}, 0), 0, sim.None{})
		b.Results(func(f *sim.Final) (map[string]any, error) { return map[string]any{"n": cases.Of(f).Sum}, nil })
		return nil
	})
}

func TestBandsHaveEachLabelAndInterval(t *testing.T) {
	tier.Full(t)
	out := t.TempDir()
	file := filepath.Join(t.TempDir(), "s.yaml")
	check(t, os.WriteFile(file, []byte("model: clinic\nend: 365 d\nsweep: {replications: 50, over_time: [cases]}\n"), 0o600))
	sweep := func(set ...string) error {
		s, err := Load(t.Context(), Spec{Name: file, Set: set}, []sim.Model{clinic()})
		check(t, err)
		_, err = s.Run(t.Context(), Options{Out: out})
		return err
	}
	check(t, sweep()) // Its runs must not be used again.
	check(t, sweep("record={interval: 1 d, by_label: [cases]}"))
	rows, err := parquet.ReadFile[struct {
		Label    string  `parquet:"label,optional"`
		Time     float64 `parquet:"time_s,optional"`
		Increase float64 `parquet:"increase,optional"`
	}](filepath.Join(out, bandsFile))
	check(t, err)
	if len(rows) != 3*365 {
		t.Fatalf("%d rows", len(rows))
	}
	for i, r := range rows {
		want := map[string]float64{"": 51, "young": 1, "<old>": 50}[r.Label]
		if r.Time != float64(i%365+1)*86400 || math.Abs(r.Increase-want) > want/10 {
			t.Fatalf("row %d is %+v, want an increase of %v", i, r, want)
		}
	}
	page, err := os.ReadFile(filepath.Join(out, "report.html"))
	if !strings.Contains(string(page), "Mean of &lt;old&gt;") {
		t.Errorf("the report lacks the plot of a label (%v)", err)
	}
	if err := sweep("record={interval: 10 min}"); err == nil || !strings.Contains(err.Error(), "at most 30000") {
		t.Errorf("got %v, want a refusal", err)
	}
}
