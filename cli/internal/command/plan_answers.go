package command

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"math"
	"strconv"
	"text/tabwriter"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// This file measures how far a lookahead moves the answers. A lookahead also changes which random
// numbers meet, so one pair of runs would mostly show chance. It takes several seeds to tell.

// comparedSeeds is the number of seeds that run with and without the lookahead.
const comparedSeeds = 5

// shiftJSON says how far a lookahead moves an answer.
type shiftJSON struct {
	Path string `json:"path"`
	// Shift is nil if some run has no value for the answer.
	*forecast.Shift
}

// compareAnswers runs the sampled stretch of r for each seed, with and without the lookahead.
func (l *lookaheadJSON) compareAnswers(ctx context.Context, f planFlags, r *sampledRun) {
	until := r.sample.Unbroken()
	l.Until, l.Answers = until.Seconds(), []shiftJSON{}
	if warmUp := r.plan.Program.WarmUp; until <= warmUp {
		l.failure = fmt.Errorf("the sample ends within the warm-up of %v: use a longer --sample", warmUp)
		return
	}
	// The first half of the runs is without the lookahead.
	runs, errs := make([][]summary.Number, 2*comparedSeeds), make([]error, 2*comparedSeeds)
	fitting := footprint.Free() / max(2*r.memory.Peak, 1)
	parallel.Team{Workers: int(min(fitting, uint64(limits.Processors())))}.Each(len(runs), func(i int) {
		o := f.Options
		if i >= comparedSeeds {
			o = f.withLookahead(l.lookahead).Options
		}
		o.Seed = strconv.FormatUint(r.plan.Program.Seed+uint64(i%comparedSeeds), 10)
		runs[i], errs[i] = answersUntil(ctx, o, until)
	})
	if l.failure = cmp.Or(errs...); l.failure == nil {
		l.Seeds, l.Answers = comparedSeeds, shiftsOf(runs)
	}
}

// answersUntil returns the answers of a run that ends early. It writes no files.
func answersUntil(ctx context.Context, o session.Options, until sim.Time) ([]summary.Number, error) {
	p, err := session.Load(ctx, o)
	if err != nil {
		return nil, err
	}
	simulation, err := host.New(p.Program)
	if err != nil {
		return nil, err
	}
	out, err := simulation.Complete(ctx, node.Options{Until: until})
	if err != nil {
		return nil, err
	}
	s, err := summary.Run{Scenario: p.Scenario, Recorder: simulation.Recorder, Outcome: out, PageLater: true}.Write()
	if err != nil {
		return nil, err
	}
	return s.Numbers()
}

// shiftsOf compares the first half of the runs with the second.
func shiftsOf(runs [][]summary.Number) []shiftJSON {
	values := map[string][]float64{}
	for _, answers := range runs {
		for _, a := range answers {
			if !math.IsNaN(a.Value) {
				values[a.Path] = append(values[a.Path], a.Value)
			}
		}
	}
	shifts := []shiftJSON{}
	for _, a := range runs[0] {
		s := shiftJSON{Path: a.Path}
		if v := values[a.Path]; len(v) == len(runs) {
			s.Shift = new(forecast.ShiftOf(v[:len(v)/2], v[len(v)/2:], len(runs[0])))
		}
		shifts = append(shifts, s)
	}
	return shifts
}

func (l *lookaheadJSON) print(b *bytes.Buffer) {
	if l.failure != nil {
		fmt.Fprintf(b, "\nIts effect on the answers is unknown: %s\n", summary.OneLine(l.failure.Error()))
	}
	if len(l.Answers) == 0 {
		return
	}
	until := sim.Time(sim.FromSeconds(l.Until))
	fmt.Fprintf(b, "\nIts effect on the answers for the first %v, from %d seeds:\n", roundTo(until, until), l.Seeds)
	table := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "ANSWER\tWITHOUT IT\tSHIFT\tVERDICT")
	for _, a := range l.Answers {
		fmt.Fprintf(table, "%s\t%s\n", summary.OneLine(a.Path), a.cells())
	}
	_ = table.Flush() // Writing to a buffer cannot fail.
	fmt.Fprintln(b, "The margins hold together with 95 % confidence. Later in the run, the shifts may differ.")
}

func (s shiftJSON) cells() string {
	if s.Shift == nil {
		return "-\t-\tunknown: no value so early"
	}
	verdict := "may be chance"
	if s.IsReal {
		verdict = "real"
	} else if s.By == 0 && s.Margin == 0 {
		verdict = "none seen"
	}
	shift := fmt.Sprintf("%+.2g ± %.2g", s.By, s.Margin)
	if percent := math.Abs(s.Before) / 100; percent > 0 {
		shift = fmt.Sprintf("%+.2f %% ± %.2f %%", s.By/percent, s.Margin/percent)
	}
	return fmt.Sprintf("%.5g\t%s\t%s", s.Before, shift, verdict)
}
