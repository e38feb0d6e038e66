package record

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
)

// withoutEvents returns obs without the traced events.
func withoutEvents(obs []sim.Observation) []sim.Observation {
	return slices.DeleteFunc(slices.Clone(obs), func(o sim.Observation) bool { return o.Series == sim.TraceSeries })
}

// seenAt returns the observations that an engine delivers at level l.
func seenAt(l Level, obs []sim.Observation) []sim.Observation {
	if l == Raw {
		return obs
	}
	return withoutEvents(obs)
}

// TestResumeWithAnotherLevel resumes with another level and formats. Events are recorded from then
// on if the new level says so; everything else must be as if the new settings had applied from the
// start. A change may be refused only if it would leave a file incomplete.
func TestResumeWithAnotherLevel(t *testing.T) {
	base := t.TempDir()
	n, changed, refused := 0, 0, 0
	rapid.Check(t, func(rt *rapid.T) {
		n++
		const end = 1000
		p := program(t, end, 0, end/2)
		obs := stream(rt, t, end)
		cut := rapid.IntRange(0, len(obs)).Draw(rt, "cut")
		first := drawOptions(rt, filepath.Join(base, fmt.Sprint(n), "a"))
		second := drawOptions(rt, first.Dir)
		first.Level, second.Level, second.Bins = max(first.Level, Summary), max(second.Level, Summary), first.Bins
		first.Resumable, first.Rebin, second.Resumable, second.Rebin = true, true, true, true

		r, err := New(p, first)
		if err != nil {
			rt.Fatal(err)
		}
		before, after := seenAt(first.Level, obs[:cut]), seenAt(second.Level, obs[cut:])
		x := &interrupted{t: rt, p: p, o: first, obs: append(slices.Clone(before), after...), r: r}
		x.observe(len(before))
		x.save()
		x.must(r.Close())
		if r, err = Resume(p, second, x.state); err != nil {
			refused++
			var typed *ChangeError
			lower := first.Level >= Statistical && second.Level < Statistical
			other := first.formatBits() != second.formatBits()
			if !errors.As(err, &typed) || !lower && !other {
				rt.Fatalf("%+v to %+v: %v", first, second, err)
			}
			return
		}
		if first.Level != second.Level || first.formatBits() != second.formatBits() {
			changed++
		}
		x.r, x.o, x.at = r, second, x.saved
		x.observe(rapid.IntRange(0, 20).Draw(rt, "observe"))
		x.save()
		x.crash() // the changed settings survive a save and resume
		x.observe(len(x.obs))
		x.must(x.r.Finish(end))
		got := outcome(t, x.r)
		x.must(Release(second.Dir))
		checkOutputDir(rt, second, x.r.Outputs())

		plain := second
		plain.Resumable, plain.Rebin, plain.Dir = false, false, filepath.Join(base, fmt.Sprint(n), "b")
		if first.Level == Raw {
			plain.Level = Raw // events already recorded are kept
		}
		if want := outcome(t, record(t, p, plain, end, x.obs)); got != want {
			rt.Fatalf("%+v to %+v: %s", first, second, differ(got, want))
		}
	})
	if tier.IsFull() && (changed == 0 || refused == 0) {
		t.Errorf("%d changes, %d refusals", changed, refused)
	}
}

// TestEventRecordingCannotRestart checks that the event table never has a gap. Each level applies
// to a stretch of three events.
func TestEventRecordingCannotRestart(t *testing.T) {
	for _, c := range []struct {
		levels  []Level
		refused bool // whether the last level is refused
		events  int
	}{
		{[]Level{Raw, Statistical, Raw}, true, 3},
		{[]Level{Raw, Statistical, Statistical, Raw}, true, 3},
		{[]Level{Statistical, Raw, Statistical, Raw}, true, 3},
		{[]Level{Off, Raw, Raw, Statistical, Raw}, true, 6},
		{[]Level{Raw, Raw, Raw}, false, 9},
		{[]Level{Summary, Statistical, Raw, Raw}, false, 6},
	} {
		o := both(t.TempDir())
		o.Resumable, o.Rebin = true, true
		states := stretches(t, o, c.levels[:len(c.levels)-1])
		before := snapshot(t, o.Dir)
		o.Level = Raw
		r, err := Resume(program(t, 100), o, states[len(states)-1])
		var change *ChangeError
		if refused := errors.As(err, &change); refused != c.refused || err != nil && !strings.Contains(err.Error(), "would have a gap") {
			t.Fatalf("%v: %v", c.levels, err)
		}
		if c.refused {
			if snapshot(t, o.Dir) != before {
				t.Errorf("%v: the refusal changed the directory", c.levels)
			}
			o.Level = Statistical
			if r, err = Resume(program(t, 100), o, states[len(states)-1]); err != nil {
				t.Fatalf("%v, then as it was saved: %v", c.levels, err)
			}
		}
		stretch(t, r, o.Level, len(states))
		if err := r.Finish(100); err != nil {
			t.Fatal(err)
		}
		for name, rows := range map[string][][]string{
			"csv":     readCSV(t, filepath.Join(o.Dir, "events.csv")),
			"parquet": readParquet(t, filepath.Join(o.Dir, "events.parquet")),
		} {
			if len(rows)-1 != c.events {
				t.Errorf("%v: events.%s has %d events, not %d", c.levels, name, len(rows)-1, c.events)
			}
		}
	}
}

// stretches records one stretch at each level and returns the state after each.
func stretches(t *testing.T, o Options, levels []Level) (states [][]byte) {
	t.Helper()
	for i, l := range levels {
		o.Level = l
		var r *Recorder
		var err error
		if i == 0 {
			r, err = New(program(t, 100), o)
		} else {
			r, err = Resume(program(t, 100), o, states[i-1])
		}
		if err != nil {
			t.Fatalf("%v: %v", levels[:i+1], err)
		}
		stretch(t, r, l, i)
		state, err := r.Save()
		if err != nil {
			t.Fatal(err)
		}
		states = append(states, state)
		mustClose(t, r)
	}
	return states
}

// stretch observes three events and three counter values, after n earlier stretches.
func stretch(t *testing.T, r *Recorder, l Level, n int) {
	t.Helper()
	var obs []sim.Observation
	for i := range 3 {
		at := sim.Time(10*n + i)
		obs = append(obs, sim.Observation{Time: at, Series: departures, Value: 1}, sim.Observation{Time: at, Series: sim.TraceSeries})
	}
	if err := r.Observe(seenAt(l, obs)); err != nil {
		t.Fatal(err)
	}
}

// TestRecordingStartsAfterLevelOff raises the level from off. Table and event files start at that
// point, but the statistics and the kept rows cover the whole run.
func TestRecordingStartsAfterLevelOff(t *testing.T) {
	base := t.TempDir()
	n := 0
	rapid.Check(t, func(rt *rapid.T) {
		n++
		const end = 1000
		p := program(t, end, 0, end/2)
		obs := stream(rt, t, end)
		cut := rapid.IntRange(0, len(obs)).Draw(rt, "cut")
		o := drawOptions(rt, filepath.Join(base, fmt.Sprint(n), "a"))
		o.Level, o.Resumable, o.Rebin = Off, true, true
		level := Level(rapid.IntRange(int(Summary), int(Raw)).Draw(rt, "new level"))

		r, err := New(p, o)
		if err != nil {
			rt.Fatal(err)
		}
		before := withoutEvents(obs[:cut])
		x := &interrupted{t: rt, p: p, o: o, obs: append(before, seenAt(level, obs[cut:])...), r: r}
		x.observe(len(before))
		x.save()
		x.must(r.Close())
		x.o.Level = level
		x.resume()
		x.observe(rapid.IntRange(0, 20).Draw(rt, "observe"))
		x.save()
		x.crash()
		_, err = Resume(program(t, 2*end, 0, end/2), x.o, x.state)
		if change := (*ChangeError)(nil); !errors.As(err, &change) || !strings.Contains(err.Error(), "were not kept") {
			rt.Fatalf("another end: %v", err)
		}
		x.observe(len(x.obs))
		x.must(x.r.Finish(end))

		plain := Options{Level: level, CSV: o.CSV, Parquet: o.Parquet, Bins: o.Bins}
		plain.Dir = filepath.Join(base, fmt.Sprint(n), "b")
		whole := record(t, p, plain, end, x.obs)
		plain.Dir = filepath.Join(base, fmt.Sprint(n), "c")
		tail := record(t, p, plain, end, x.obs[len(before):])
		for s := range p.Series {
			if got, want := fmt.Sprint(x.r.Stats(s)), fmt.Sprint(whole.Stats(s)); got != want {
				rt.Fatalf("series %d: %s, not %s", s, got, want)
			}
		}
		if got, want := rowsOf(x.r), rowsOf(whole); got != want {
			rt.Fatalf("rows %s, not %s", got, want)
		}
		if !slices.Equal(x.r.Outputs(), whole.Outputs()) {
			rt.Fatalf("files %v, not %v", x.r.Outputs(), whole.Outputs())
		}
		for _, name := range x.r.Outputs() {
			from := tail
			if strings.HasPrefix(name, "series") || strings.HasPrefix(name, "timeline") {
				from = whole
			}
			got, want := fileIn(t, x.r, name), fileIn(t, from, name)
			if got != want {
				rt.Fatalf("%s: %q, not %q", name, got, want)
			}
		}
	})
}

func rowsOf(r *Recorder) string {
	var b strings.Builder
	for s := range r.series {
		r.Rows(s, func(at sim.Time, e sim.EntityID, data []byte) bool {
			fmt.Fprintf(&b, "%d %d %d %x\n", s, at, e, data)
			return true
		})
	}
	return b.String()
}

func fileIn(t *testing.T, r *Recorder, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(r.options.Dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}
