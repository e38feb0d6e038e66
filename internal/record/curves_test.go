package record

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func withCurves(p *sim.Program) *sim.Program {
	p.Interval = 4 * sim.Second
	p.ByLabel = []string{"c", "g", "s"}
	return p
}

// The observations of one label are also given to a recorder without labels.
func TestTheCurveOfALabelIsThatOfASeriesOfItsOwn(t *testing.T) {
	const end = 42 * sim.Second
	for seed := range uint64(24) {
		draw := rand.New(rand.NewPCG(seed, 0))
		isKeyed := seed%2 == 1
		program := func(end sim.Duration) *sim.Program {
			if isKeyed {
				return keyedProgram(end)
			}
			return labeledProgram(end, "k0", "k1", "k2")
		}
		var all, own []sim.Observation
		for i := range 120 {
			series := uint16(i % 3)
			label := byte(draw.IntN(3))
			op := []sim.Op{sim.OpAdd, sim.Op(draw.IntN(2)), sim.OpSet}[series]
			value := draw.Float64()
			o := byLabel(sim.Duration(i/3), series, label, op, value)
			if isKeyed {
				o.Row = binary.LittleEndian.AppendUint64(o.Row, uint64(label)<<60)
			}
			all = append(all, o)
			if label == 1 {
				own = append(own, sim.Observation{Time: o.Time, Series: series, Op: op, Value: value})
			}
		}
		want, _ := resumed(t, withCurves(labeledProgram(end)), withCurves(labeledProgram(end)), own, 0, "timeline.csv")

		withoutLabels := withCurves(program(end))
		withoutLabels.ByLabel = nil
		before := []*sim.Program{withCurves(program(end)), withoutLabels, program(sim.Hour)}[seed%3]
		got, file := resumed(t, before, withCurves(program(end)), all, draw.IntN(len(all)), "timeline.csv")
		for series := range 3 {
			if got, want := curveText(got, series, "k1"), fmt.Sprint(want.Stats(series).Bins); got != want {
				t.Errorf("seed %d, series %d: got %s, want %s", seed, series, got, want)
			}
		}
		if !strings.Contains(file, ",g_k1_m,") || strings.Count(file, "\n") != 1+11 {
			t.Errorf("seed %d: the timeline is\n%s", seed, file)
		}
	}
}

func curveText(r *Recorder, series int, label string) string {
	for name, stats := range r.Curves(series) {
		if name == label {
			return fmt.Sprint(stats.Bins)
		}
	}
	return "missing"
}

func TestAForkContinuesCurvesOrSaysWhereTheyBegin(t *testing.T) {
	for _, c := range []struct {
		original       *sim.Program
		counts, levels string
		warnings       int
	}{
		{withCurves(labeledProgram(8*sim.Second, "a", "b")), "[3 0 5]", "[7 7 7]", 0},
		{labeledProgram(9*sim.Second, "a", "b"), "[NaN 0 5]", "[NaN 7 7]", 3},
	} {
		r, err := New(c.original, Options{})
		noError(t, err)
		noError(t, r.Observe([]sim.Observation{byLabel(0, 1, 1, sim.OpAdd, 7), byLabel(1, 0, 1, sim.OpAdd, 3)}))
		reordered := withCurves(labeledProgram(12*sim.Second, "b", "a"))
		fork, err := ForkAt(reordered, r.Statistics(), sim.Time(4*sim.Second))
		noError(t, err)
		noError(t, fork.Observe([]sim.Observation{byLabel(9, 0, 0, sim.OpAdd, 5)}), fork.Finish(reordered.End))
		counts, levels := curveText(fork, 0, "b"), curveText(fork, 1, "b")
		if counts != c.counts || levels != c.levels || len(fork.Warnings()) != c.warnings {
			t.Errorf("got %s and %s with %q, want %+v", counts, levels, fork.Warnings(), c)
		}
	}
}
