package record

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sort"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/sim"
)

// summingProgram has counters and samples: without labels, by label and by key.
func summingProgram(end sim.Time, byLabel ...string) *sim.Program {
	p := &sim.Program{End: end, WarmUp: 50, ExactSums: true, ByLabel: byLabel}
	for _, kind := range []sim.SeriesKind{sim.CounterSeries, sim.SampleSeries} {
		name := func(key uint64) string { return fmt.Sprint(key) }
		p.Series = append(p.Series,
			&sim.SeriesInfo{Name: kind.String(), Kind: kind},
			&sim.SeriesInfo{Name: "labeled " + kind.String(), Kind: kind, Labels: []string{"a", "b"}},
			&sim.SeriesInfo{Name: "keyed " + kind.String(), Kind: kind, KeyName: name})
	}
	return p
}

// history holds the observations of a run.
type history struct{ obs []sim.Observation }

// newHistory returns n observations of summingProgram before the time 1000. Label 1 is rare.
func newHistory(n int) *history {
	h, random := &history{obs: make([]sim.Observation, n)}, rand.New(rand.NewPCG(1, 2))
	for i := range h.obs {
		o := sim.Observation{Time: sim.Time(i * 1000 / n), Seq: uint64(i), Series: uint16(i % 6),
			Entity: sim.EntityID(random.IntN(2 * testRegions)), Value: float64(random.IntN(9) - 2)}
		if o.Series >= 3 {
			o.Op, o.Value = sim.OpSet, o.Value*(1+random.Float64()/100)
		}
		if label := byte(random.IntN(10) / 9); o.Series%3 > 0 {
			o = withLabel(o, label)
		}
		h.obs[i] = o
	}
	return h
}

func withLabel(o sim.Observation, label byte) sim.Observation {
	o.Row = binary.LittleEndian.AppendUint64([]byte{label, 0, 0, 0, byte(o.Op)}, math.Float64bits(o.Value))
	if o.Series%3 == 2 {
		o.Row = binary.LittleEndian.AppendUint64(o.Row, uint64(label))
	}
	o.Op, o.Value = sim.OpRow, 0
	return o
}

func (h *history) between(from, to sim.Time) []sim.Observation {
	index := func(t sim.Time) int {
		return sort.Search(len(h.obs), func(i int) bool { return h.obs[i].Time >= t })
	}
	return h.obs[index(from):index(to)]
}

// recordOnMembers records the time before 900 through two adders. It returns the saved state, and
// the number of observations that have reached the recorder.
func (h *history) recordOnMembers(t *testing.T, p *sim.Program, o Options) (state []byte, received int) {
	r, err := New(p, o)
	noError(t, err)
	var sent []sim.Observation
	for member := range sim.EntityID(2) {
		adder, err := NewAdder(p, o, 2)
		noError(t, err)
		regions := newSummedRegions(newSumming(adder.recorder, adder.grid.Load, 0))
		isForeign := func(o sim.Observation) bool { return o.Entity/testRegions != member }
		for from := sim.Time(0); from < 900; from += 150 {
			regions.keep(slices.DeleteFunc(slices.Clone(h.between(from, from+150)), isForeign))
			sent = append(sent, regions.take(from+150, false)...)
		}
	}
	sortAsEvents(sent)
	noError(t, r.Observe(sent))
	state, err = r.Save()
	noError(t, err, r.Close())
	return state, len(sent)
}

func (h *history) options(t *testing.T) Options {
	return Options{Level: Summary, Dir: t.TempDir(), Bins: 10, Resumable: true, Rebin: true}
}

func finishedStats(t *testing.T, r *Recorder, rest []sim.Observation) (text string) {
	noError(t, r.Observe(rest), r.Finish(r.prog.End))
	for i := range r.series {
		text += fmt.Sprintln(r.Stats(i))
	}
	return text
}

func TestWhatIsReceivedAndSpooledDoesNotGrowWithTheValues(t *testing.T) {
	measure := func(n int) (received int, spooled int64) {
		h := newHistory(n)
		state, received := h.recordOnMembers(t, summingProgram(1000), h.options(t))
		files, err := Files(state)
		noError(t, err)
		return received, files[0].Length
	}
	received, spooled := measure(80_000)
	more, longer := measure(320_000)
	if more > received+received/20 || max(spooled, longer) > 1000 {
		t.Errorf("%d observations and %d spooled bytes; for four times the values, %d and %d",
			received, spooled, more, longer)
	}
}

// goingOn returns a summingProgram with curves, and an interval unless that is 0.
func goingOn(end sim.Time, interval sim.Duration) *sim.Program {
	p := summingProgram(end, "labeled counter", "keyed sample")
	p.Interval = interval
	return p
}

func TestSummedSeriesKeepOrJoinTheirBins(t *testing.T) {
	h := newHistory(30_000)
	o := h.options(t)
	o.Bins = 0
	for name, c := range map[string]struct {
		first, next *sim.Program
		// want is the grid of the plain recording that the result must equal, and rows its length.
		want grid
		rows int
	}{
		"the same end":        {goingOn(1152, 0), goingOn(1152, 0), grid{288, 1152}, 288},
		"a multiple":          {goingOn(1152, 0), goingOn(3456, 0), grid{288, 3456}, 288},
		"a later end":         {goingOn(1152, 0), goingOn(1234, 0), grid{309, 1236}, 309},
		"a much later end":    {goingOn(1152, 0), goingOn(4000, 0), grid{334, 4008}, 334},
		"an earlier end":      {goingOn(1152, 0), goingOn(950, 0), grid{238, 952}, 238},
		"fractions of a tick": {goingOn(1000, 0), goingOn(1130, 0), grid{360, 1250}, 326},
		"a longer interval":   {goingOn(1000, 0), goingOn(1130, 250), grid{5, 1250}, 5},
		"no more interval":    {goingOn(1000, 100), goingOn(1130, 0), grid{12, 1200}, 12},
	} {
		o.Dir = t.TempDir()
		state, _ := h.recordOnMembers(t, c.first, o)
		plain, err := New(c.next, Options{grid: c.want})
		noError(t, err)
		want := finishedStats(t, plain, h.between(0, c.next.End))

		fork, err := Fork(c.next, state)
		noError(t, err)
		fork, err = Fork(c.next, fork.Statistics())
		noError(t, err)
		resumed, err := Resume(c.next, o, state)
		noError(t, err)
		state, err = resumed.Save()
		noError(t, err, resumed.Close())
		resumed, err = Resume(c.next, o, state)
		noError(t, err)
		for _, r := range []*Recorder{fork, resumed} {
			got := finishedStats(t, r, h.between(900, c.next.End))
			if got != want || len(r.Stats(0).Bins) != c.rows || len(r.Warnings()) > 0 {
				t.Errorf("%s: got %v with %q:\n%swant\n%s", name, r.cursor.grid, r.Warnings(), got, want)
			}
		}
	}
}

func TestAnIntervalThatDividesSumsIsRefused(t *testing.T) {
	h := newHistory(6000)
	o := h.options(t)
	o.Bins = 0
	state, _ := h.recordOnMembers(t, goingOn(1000, 0), o)
	_, forkErr := Fork(goingOn(1000, 100), state)
	for _, err := range []error{forkErr, CheckResume(goingOn(1000, 100), o, state)} {
		if !errors.As(err, new(*ChangeError)) || !strings.Contains(err.Error(), "use 125ns or a multiple") {
			t.Errorf("got %v", err)
		}
	}
	noError(t, CheckResume(goingOn(1000, 125), o, state))
}

func TestSummedSeriesGetNewCurvesFromTheResumeOn(t *testing.T) {
	h := newHistory(6000)
	o := h.options(t)
	state, _ := h.recordOnMembers(t, goingOn(1000, 0), o)
	r, err := Resume(summingProgram(1000, "keyed counter", "labeled sample"), o, state)
	noError(t, err)
	defer mustClose(t, r)
	if warnings := strings.Join(r.Warnings(), "\n"); strings.Count(warnings, "begin at") != 2 {
		t.Errorf("warnings %s", warnings)
	}
	rounding := summingProgram(1000)
	rounding.ExactSums = false
	if err := CheckResume(rounding, o, state); !errors.As(err, new(*ChangeError)) {
		t.Errorf("resuming without exact sums: error %v", err)
	}
}

func TestAStateWithEstimatedBinsStillOpens(t *testing.T) {
	h := newHistory(6000)
	o := h.options(t)
	state, _ := h.recordOnMembers(t, summingProgram(1000), o)
	estimated := appendNamed(nil, "counter", binary.AppendUvarint(nil, 500))
	state = sealState(appendSection(state[:len(state)-stateSum], tagEstimated, estimated))
	r, err := Resume(summingProgram(1000), o, state)
	noError(t, err)
	mustClose(t, r)
}

// Members pool a few values, just enough for exact quantiles, and too many for those.
func TestPartialSumsGiveTheStatisticsOfSingleValues(t *testing.T) {
	for _, n := range []int{600, 6 * exactValues, 7 * exactValues, 400_000} {
		h := newHistory(n)
		p := summingProgram(1000, "keyed sample", "labeled sample")
		o := h.options(t)
		state, _ := h.recordOnMembers(t, p, o)
		r, err := Resume(p, o, state)
		noError(t, err)
		plain, err := New(p, Options{Bins: o.Bins})
		noError(t, err)
		if got, want := finishedStats(t, r, h.between(900, 1000)), finishedStats(t, plain, h.obs); got != want {
			t.Errorf("%d values: got\n%swant\n%s", n, got, want)
		}
	}
}

//simnode:race
func TestWorkersKeepPartialSumsInTheirPlace(t *testing.T) {
	p := summingProgram(1000)
	h := newHistory(120_000)
	o := Options{Bins: 500}
	r, err := New(p, o)
	noError(t, err)
	regions := newSummedRegions(newSumming(r, r.ownGrid, 15_000)) // single values and sums are mixed
	regions.keep(h.obs)
	r.SetWorkers(t.Context(), 2)
	plain, err := New(p, o)
	noError(t, err)
	if got, want := finishedStats(t, r, regions.take(p.End, false)), finishedStats(t, plain, h.obs); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestRecordingThatRoundsItsSumsContinuesToRound(t *testing.T) {
	h := newHistory(6000)
	o := h.options(t)
	rounding := summingProgram(1000, "keyed sample")
	rounding.ExactSums = false
	state, _ := h.recordOnMembers(t, rounding, o)
	plain, err := New(rounding, Options{Bins: o.Bins})
	noError(t, err)
	p := summingProgram(1000, "keyed sample")
	r, err := Resume(p, o, state)
	noError(t, err)
	if got, want := finishedStats(t, r, h.between(900, 1000)), finishedStats(t, plain, h.obs); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	p.Rules = ruleset.ExactSums - 1
	if err := CheckResume(p, o, state); !errors.As(err, new(*ChangeError)) {
		t.Errorf("setting the key for a run of earlier rules: error %v", err)
	}
}

func TestDamagedPartialSumIsRejected(t *testing.T) {
	p := summingProgram(1000, "keyed sample", "labeled counter")
	start := func() *Recorder {
		r, err := New(p, Options{Bins: 2})
		noError(t, err)
		return r
	}
	r, random := start(), rand.New(rand.NewPCG(3, 4))
	regions := newSummedRegions(r.Summing(r))
	regions.keep(newHistory(30_000).obs)
	for _, o := range regions.take(p.End, false) {
		whole := o.Row
		noError(t, start().Observe([]sim.Observation{o}))
		if o.Row = whole[:random.IntN(len(whole))]; start().Observe([]sim.Observation{o}) == nil {
			t.Errorf("series %d: %d of %d bytes are accepted", o.Series, len(o.Row), len(whole))
		}
		for range 20 { // a changed byte may pass, but must not panic
			o.Row, o.Series = slices.Clone(whole), uint16(random.IntN(len(p.Series)+1))
			o.Row[random.IntN(min(len(whole), 30))] = byte(random.IntN(256))
			_ = start().Observe([]sim.Observation{o})
		}
	}
}

func TestSmallJobsKeepEveryValue(t *testing.T) {
	h := newHistory(6 * spooledValues / 2)
	adder, err := NewAdder(summingProgram(1000), h.options(t), 2)
	noError(t, err)
	regions := newSummedRegions(adder.Summing())
	if regions.keep(h.obs); len(regions.waiting) != len(h.obs) {
		t.Errorf("%d of %d values are left", len(regions.waiting), len(h.obs))
	}
}
