package record

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/simnode/simnode/sim"
)

// resumed records observations with an interruption, and returns the recorder and one of its files.
func resumed(t *testing.T, before, after *sim.Program, obs []sim.Observation, cut int, file string) (*Recorder, string) {
	t.Helper()
	ok := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	o := Options{Level: Statistical, Dir: t.TempDir(), Resumable: true, Rebin: true}
	r, err := New(before, o)
	ok(err)
	ok(r.Observe(obs[:cut]))
	state, err := r.Save()
	ok(errors.Join(err, r.Close()))
	r, err = Resume(after, o, state)
	ok(err)
	ok(errors.Join(r.Observe(obs[cut:]), r.Finish(after.End)))
	data, err := os.ReadFile(filepath.Join(o.Dir, file))
	ok(err)
	return r, string(data)
}

func keyedProgram(end sim.Duration) *sim.Program {
	p := labeledProgram(end)
	for _, s := range p.Series {
		s.KeyName = func(key uint64) string { return fmt.Sprint("k", key>>60) }
	}
	return p
}

func TestKeysSurviveAResume(t *testing.T) {
	byKey := func(second sim.Duration, series uint16, key uint64, op sim.Op, v float64) sim.Observation {
		o := byLabel(second, series, 0, op, v)
		o.Row = binary.LittleEndian.AppendUint64(o.Row, key<<60)
		return o
	}
	obs := []sim.Observation{
		byKey(0, 1, 9, sim.OpSet, 4), byKey(1, 0, 1, sim.OpAdd, 3), byKey(2, 2, 0, sim.OpSet, 5), byKey(4, 1, 1, sim.OpAdd, 6),
		byKey(4, 1, 9, sim.OpSet, 2), byKey(5, 2, 0, sim.OpSet, 1), byKey(7, 2, 3, sim.OpSet, 9),
	}
	const want = `name,label,kind,unit,count,sum,mean,variance,min,max,last
c,k1,counter,m,1,3,,,,,3
g,k9,gauge,m,2,24,3,1,2,4,2
g,k1,gauge,m,1,24,3,9,0,6,6
s,k0,sample,m,2,6,3,8,1,5,1
s,k3,sample,m,1,9,9,,9,9,9
`
	for _, firstEnd := range []sim.Duration{8 * sim.Second, sim.Hour} {
		for cut := range len(obs) + 1 {
			r, got := resumed(t, keyedProgram(firstEnd), keyedProgram(8*sim.Second), obs, cut, "series.labels.csv")
			if one, all := r.Quantile(2, 0, 0.25), r.Quantile(2, -1, 0.75); got != want || one != 2 || all != 7 {
				t.Errorf("after %d observations, the quantiles are %g and %g, and the file is\n%s\nwant 2, 7 and\n%s",
					cut, one, all, got, want)
			}
		}
	}
	r, err := New(keyedProgram(8*sim.Second), Options{})
	if err != nil || r.Observe(obs[:1]) != nil {
		t.Fatalf("got error %v or a refusal, want the first observation accepted", err)
	}
	if peak := r.Peak(1); peak.Observe(obs[1:]) != nil || peak.Max != 10 {
		t.Errorf("the peak of the gauge is %g, not 10", peak.Max)
	}
}

func TestATableKeepsTheColumnsOfNamesThatItBeganWith(t *testing.T) {
	program := func(named bool) *sim.Program {
		p := &sim.Program{End: sim.Time(sim.Second), Series: []*sim.SeriesInfo{
			{Name: "seen", Kind: sim.TableSeries, Columns: []sim.Column{{Name: "target", Type: reflect.TypeFor[sim.EntityID]()}}}}}
		if named {
			p.EntityName = func(id sim.EntityID) string { return fmt.Sprint("=n", uint64(id)) }
		}
		return p
	}
	row := sim.Observation{Op: sim.OpRow, Entity: 1, Row: binary.LittleEndian.AppendUint64(nil, 2)}
	for named, want := range map[bool]string{
		true:  "time_s,time_ns,entity,target,entity_name,target_name\n0,0,1,2,'=n1,'=n2\n0,0,1,2,'=n1,'=n2\n",
		false: "time_s,time_ns,entity,target\n0,0,1,2\n0,0,1,2\n",
	} {
		if _, got := resumed(t, program(named), program(true), []sim.Observation{row, row}, 1, "seen.csv"); got != want {
			t.Errorf("got the table\n%swant\n%s", got, want)
		}
	}
}
