package node_test

import (
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// This file lets the workers of a random model sum its counters, samples and summed gauge. The tape
// then has partial sums in place of their values, so it is compared by the statistics that it gives.

var summedBins = record.Options{Bins: 7}

// resolution returns that of the summed gauge, which may be one tick or exceed the run.
func (p *recipe) resolution() sim.Duration {
	r := sim.NewRand(p.Seed, 199)
	return max(oneOf(&r, 1, p.Step/3, p.Step, 5*p.Step, sim.Duration(p.End)+1), 1)
}

// tapeReducer lets workers sum for a tape, as they would for its recorder.
type tapeReducer struct{ *record.Recorder }

func (r tapeReducer) Summing(sim.Sink) sums.Recording { return r.Recorder.Summing(r.Recorder) }

// drawSums lets half of the layouts sum. It has a stream of its own, as drawPaging does.
func (x *trial) drawSums() {
	r := sim.NewRand(x.recipe.Seed, sim.EntityID(200+x.layouts))
	x.sums = r.Bernoulli(0.5)
}

func (x *trial) reducer(p *sim.Program) node.Reducer {
	r, err := record.New(p, summedBins)
	if err != nil {
		x.t.Fatal(err)
	}
	return tapeReducer{r}
}

func (x *trial) adder(members int) node.Adder {
	a, err := record.NewAdder(x.recipe.program(x.t), summedBins, members)
	if err != nil || a == nil {
		x.t.Fatalf("adder %v, error %v", a, err)
	}
	return a
}

// release tells the members how far they may sum, each at a time of its own.
func (c *testCluster) release() {
	n, floor := len(c.parts), min(c.solver.Floor(), c.cap)
	if c.failure != nil {
		floor = min(floor, c.failure.Time)
	}
	for m, p := range c.parts {
		c.links[n*(n+1)+m] = append(c.links[n*(n+1)+m], func() { p.Release(floor, control.SumAll, sums.Grid{}) })
	}
}

// collectDeferred makes the members send what they have kept back, as at a cut.
func (c *testCluster) collectDeferred() {
	for m, p := range c.parts {
		p.Hold(true)
		c.flush(m)
		p.Hold(false)
	}
	c.settle()
}

// compareTapes compares the values that workers can sum by their statistics if got has partial
// sums, and all else line by line.
func (x *trial) compareTapes(got, want []string) error {
	isSum := func(line string) bool { return strings.HasSuffix(line, fmt.Sprint(" ", sums.Op)) }
	if slices.ContainsFunc(got, isSum) {
		x.met["partial sums"]++
		p := x.recipe.program(x.t)
		var have, right string
		got, have = splitTape(p, got)
		want, right = splitTape(p, want)
		if have != right {
			return fmt.Errorf("the statistics are\n%sin the reference\n%s", have, right)
		}
	}
	if i := firstDifference(got, want); i >= 0 {
		return fmt.Errorf("observation %d is\n%s\nin the reference\n%s", i, lineAt(got, i), lineAt(want, i))
	}
	return nil
}

func canBeSummed(s *sim.SeriesInfo) bool {
	return s.Kind == sim.CounterSeries || s.Kind == sim.SampleSeries || s.Resolution > 0
}

// splitTape returns the statistics of the series that can be summed, and the lines of all else.
func splitTape(p *sim.Program, lines []string) (others []string, statistics string) {
	var values []sim.Observation
	for _, line := range lines {
		o := parseLine(line)
		isOfSeries := int(o.Series) < len(p.Series) && o.Op != places.Op
		if isOfSeries && canBeSummed(p.Series[o.Series]) {
			values = append(values, o)
		} else {
			others = append(others, line)
		}
	}
	r, err := record.New(p, summedBins)
	if err == nil {
		err = errors.Join(r.Observe(values), r.Finish(p.End))
	}
	for i := 0; i < len(p.Series) && err == nil; i++ {
		statistics += fmt.Sprintln(r.Stats(i))
	}
	return others, fmt.Sprintln(statistics, "error", err)
}

// parseLine returns what a recorder reads of a line of a tape.
func parseLine(line string) sim.Observation {
	fields := strings.Split(line, " ")
	whole := func(i int) int64 {
		n, _ := strconv.ParseInt(fields[i], 10, 64)
		return n
	}
	o := sim.Observation{Time: sim.Time(whole(0)), Series: uint16(whole(5)), Op: sim.Op(whole(9))}
	o.Value, _ = strconv.ParseFloat(fields[6], 64)
	o.Row, _ = hex.DecodeString(fields[7])
	return o
}
