package record

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/simnode/simnode/sim"
)

func labeledProgram(end sim.Duration, labels ...string) *sim.Program {
	p := &sim.Program{End: sim.Time(end)}
	for _, kind := range []sim.SeriesKind{sim.CounterSeries, sim.GaugeSeries, sim.SampleSeries} {
		p.Series = append(p.Series, &sim.SeriesInfo{Name: kind.String()[:1], Unit: "m", Kind: kind, Labels: labels})
	}
	return p
}

func byLabel(second sim.Duration, series uint16, label byte, op sim.Op, v float64) sim.Observation {
	return sim.Observation{Time: sim.Time(second * sim.Second), Series: series, Op: sim.OpRow,
		Row: binary.LittleEndian.AppendUint64([]byte{label, 0, 0, 0, byte(op)}, math.Float64bits(v))}
}

// The recording is interrupted at every observation. With another end, it is rebuilt from the
// spool.
func TestLabelsSurviveAResume(t *testing.T) {
	obs := []sim.Observation{
		byLabel(0, 1, 0, sim.OpSet, 4), byLabel(1, 0, 1, sim.OpAdd, 3), byLabel(2, 2, 0, sim.OpSet, 5), byLabel(4, 1, 1, sim.OpAdd, 6),
		byLabel(4, 1, 0, sim.OpSet, 2), byLabel(5, 2, 0, sim.OpSet, 1), byLabel(7, 0, 1, sim.OpAdd, 2),
	}
	const want = `name,label,kind,unit,count,sum,mean,variance,min,max,last
c,a,counter,m,0,0,,,,,0
c,'=b,counter,m,2,5,,,,,5
g,a,gauge,m,2,24,3,1,2,4,2
g,'=b,gauge,m,1,24,3,9,0,6,6
s,a,sample,m,2,6,3,8,1,5,1
s,'=b,sample,m,0,0,,,,,
`
	ok := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	p := labeledProgram(8*sim.Second, "a", "=b")
	for _, firstEnd := range []sim.Duration{8 * sim.Second, sim.Hour} {
		for cut := range len(obs) + 1 {
			o := Options{Level: Statistical, Dir: t.TempDir(), Resumable: true, Rebin: true}
			r, err := New(labeledProgram(firstEnd, "a", "=b"), o)
			ok(err)
			ok(r.Observe(obs[:cut]))
			state, err := r.Save()
			ok(errors.Join(err, r.Close()))
			if err := CheckResume(labeledProgram(firstEnd, "=b", "c"), o, state); !errors.As(err, new(*ChangeError)) {
				t.Errorf("with other labels: %v", err)
			}
			r, err = Resume(p, o, state)
			ok(err)
			ok(errors.Join(r.Observe(obs[cut:]), r.Finish(p.End)))
			if got, err := os.ReadFile(filepath.Join(o.Dir, "series.labels.csv")); string(got) != want {
				t.Fatalf("cut %d: %v\n%s", cut, err, got)
			}
			if c, g, s := r.Stats(0), r.Stats(1), r.Stats(2); c.Sum != 5 || g.Mean != 6 || g.Last != 8 || g.Bins[0] != 4 || s.Quantiles[2] != 3 {
				t.Fatalf("cut %d: totals %+v, %+v, %+v", cut, c, g, s)
			}
		}
	}
}

func TestLabelsTakeLittleMemory(t *testing.T) {
	labels := make([]string, 5000)
	for i := range labels {
		labels[i] = fmt.Sprint(i)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	r, err := New(labeledProgram(sim.Hour, labels...), Options{})
	if err == nil {
		err = r.Finish(sim.Time(sim.Hour))
	}
	runtime.ReadMemStats(&after)
	if each := (after.TotalAlloc - before.TotalAlloc) / uint64(3*len(labels)); err != nil || each > 500 {
		t.Errorf("%d bytes per label and series: %v", each, err)
	}
}
