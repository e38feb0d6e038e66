package record

import (
	"archive/zip"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/sim"
)

// storedState describes a file in testdata/stored. The file contains a state that was saved
// halfway through a recording, its unfinished files, and the report of the uninterrupted recording.
// The program and the observations below must stay as they were when the files were written.
type storedState struct {
	release string
	version byte
	parquet bool
	tracks  bool
	live    bool
	rolled  bool
	places  bool
	values  bool
	warmUp  bool
	timed   bool
}

func storedStates() []storedState {
	return []storedState{
		{release: "9c528e1", version: 1, parquet: true},
		{release: "20e847e", version: 2, parquet: true, tracks: true},
		{release: "20e847e", version: 3, live: true},
		{release: "a9e026a", version: 4, places: true},
		{release: "a9e026a", version: 5, places: true, parquet: true, tracks: true},
		{release: "a9e026a", version: 6, places: true, live: true},
		{release: "a9e026a", version: 9, live: true, rolled: true},
		{release: "a9e026a", version: 12, places: true, live: true, rolled: true},
		{release: "5e4d374", version: 13, warmUp: true},
		{release: "5e4d374", version: 28, places: true, values: true},
		{release: "5e4d374", version: 48, places: true, values: true, live: true, rolled: true,
			warmUp: true, tracks: true, timed: true},
		{release: "74165cf", version: 49, places: true, values: true, live: true, rolled: true,
			warmUp: true, tracks: true, timed: true, parquet: true},
	}
}

// The series of the stored recordings.
const (
	storedCounter = iota
	storedGauge
	storedSample
	storedTable
)

const storedEnd = 100

func (s storedState) setUp(t *testing.T, dir string) (*sim.Program, Options) {
	type visit struct {
		Guests uint64 `col:"guests"`
	}
	m := sim.Define(sim.Model{Name: "inn"}, func(b *sim.Builder, _ *struct{}) error {
		sim.DefineCounter(b, "arrivals", "guests", "")
		sim.DefineGauge(b, "occupied", "rooms", "", 2, 25, 75)
		sim.DefineSample(b, "stay", "s", "")
		sim.DefineTable[visit](b, "visits", "")
		sim.DefineEvent[sim.None](b, "arrive", sim.Interaction)
		sim.Add(sim.DefineKind[sim.None](b, "inn", ""), sim.Vec{X: 3, Y: 4}, sim.None{})
		return nil
	})
	space := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100}}}
	p, err := sim.NewProgram(m, m.NewParams(), space, 1, storedEnd)
	if err != nil {
		t.Fatal(err)
	}
	o := Options{Level: Raw, CSV: true, Parquet: s.parquet, Dir: dir, Bins: 4, Resumable: true}
	if s.tracks {
		p.SetTracks(sim.Tracks{Formats: []string{"geojson"}, Kinds: []bool{true}, Tolerance: 1})
	}
	if s.live {
		p.Journal = sim.NewJournal(nil).Open(0)
		p.Journal.Extend(storedInputs(), storedEnd)
	}
	if s.rolled {
		p.Journal.Forget(storedForgotten())
	}
	if s.places {
		o.Places = true
	}
	if s.warmUp {
		p.WarmUp = 20
	}
	if s.timed {
		p.Profile = true
	}
	return p, o
}

func storedInputs() []sim.Input {
	values := []sim.InputValue{{Number: 1.5}, {Whole: -7}, {Text: "late"}}
	return []sim.Input{
		{Time: 10, Participant: "desk", Sequence: 1, Entity: 1, Name: "arrive"},
		{Time: 40, Participant: "desk", Sequence: 2, Entity: 1, Name: "arrive", Values: values},
	}
}

func storedForgotten() sim.ForgottenInputs {
	return sim.ForgottenInputs{Before: 30, Segment: "first", Next: map[string]uint64{"desk": 2}}
}

// observations returns the observations from one time until just before another.
func (s storedState) observations(from, to sim.Time) (obs []sim.Observation) {
	for at := from; at < to; at += 10 {
		value := float64(at%40)/4 + 1
		for _, o := range []sim.Observation{
			{Series: storedCounter, Value: value},
			{Series: storedGauge, Op: sim.OpSet, Value: value},
			{Series: storedSample, Op: sim.OpSet, Value: value},
			{Series: storedTable, Op: sim.OpRow, Row: binary.LittleEndian.AppendUint64(nil, uint64(at))},
			{Series: sim.TraceSeries},
		} {
			o.Time, o.Entity, o.Seq = at, 1, uint64(at)<<16
			obs = append(obs, o)
		}
		if s.places {
			o := places.Of(&sim.Observation{Time: at, Entity: 1, Series: storedCounter}, sim.Vec{X: float64(at), Y: 4})
			if s.values {
				o.Row = places.PutValue(make([]byte, places.ValueSize), value)
			}
			obs = append(obs, o)
		}
	}
	return obs
}

// report describes a finished recording.
func (s storedState) report(t *testing.T, r *Recorder) string {
	var b strings.Builder
	for series := range storedTable {
		st := r.Stats(series)
		fmt.Fprintln(&b, "series", st.Count, st.Sum, st.Mean, st.Variance, st.Min, st.Max, st.Last, st.At, st.Quantiles, st.Bins)
	}
	r.Rows(storedTable, func(at sim.Time, e sim.EntityID, data []byte) bool {
		fmt.Fprintf(&b, "row %d %d %x\n", at, e, data)
		return true
	})
	if s.live {
		recent := r.Recent(storedTable, 0)
		fmt.Fprintf(&b, "recent %d %d %d %x\n", recent.First, recent.Times, recent.Entities, recent.Data)
	}
	if s.places {
		sample, since := r.Places(storedCounter)
		for _, at := range sample {
			fmt.Fprintln(&b, "place", at.X, at.Y, int64(since))
		}
	}
	if s.values {
		fmt.Fprintln(&b, "values", r.PlaceValues(storedCounter))
	}
	for _, name := range r.Outputs() {
		fmt.Fprintf(&b, "file %s %x\n", name, sha256.Sum256(storedFile(t, r.options.Dir, name)))
	}
	return b.String()
}

func storedFile(t *testing.T, dir, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// unpack returns a temporary directory with the contents of the stored file.
func (s storedState) unpack(t *testing.T) string {
	z, err := zip.OpenReader(fmt.Sprintf("testdata/stored/%s/state-%d.zip", s.release, s.version))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := errors.Join(os.CopyFS(dir, z), z.Close()); err != nil {
		t.Fatal(err)
	}
	return dir
}

func (s storedState) checkJournal(t *testing.T, state []byte) {
	var want []sim.Input
	var wantGone sim.ForgottenInputs
	if s.rolled {
		want, wantGone = storedInputs()[1:], storedForgotten()
	} else if s.live {
		want = storedInputs()
	}
	got, gone, err := Journal(state)
	if err != nil || !reflect.DeepEqual(got, want) || !reflect.DeepEqual(gone, wantGone) {
		t.Errorf("got the inputs %+v after %+v, %v; want %+v after %+v", got, gone, err, want, wantGone)
	}
}

func TestStoredStatesResume(t *testing.T) {
	t.Parallel()
	for _, s := range storedStates() {
		t.Run(fmt.Sprint(s.version), func(t *testing.T) {
			dir := s.unpack(t)
			state := storedFile(t, dir, "state")
			if got := state[len(stateMagic)]; got != s.version {
				t.Fatalf("got version %d, want %d", got, s.version)
			}
			s.checkJournal(t, state)
			p, o := s.setUp(t, filepath.Join(dir, "out"))
			r, err := Resume(p, o, state)
			if err != nil {
				t.Fatal(err)
			}
			for _, value := range r.PlaceValues(storedCounter) {
				if math.IsNaN(value) == s.values {
					t.Errorf("a place has the value %v, want NaN only in a state without values", value)
				}
			}
			if err := errors.Join(r.Observe(s.observations(storedEnd/2, storedEnd)), r.Finish(storedEnd)); err != nil {
				t.Fatal(err)
			}
			if got, want := s.report(t, r), string(storedFile(t, dir, "expected.txt")); got != want {
				t.Error(differ(got, want))
			}
		})
	}
}
