package record

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/internal/geo/places"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/sim"
)

// draft is a model that a test edits. The first letter of a series' name gives its kind.
type draft struct {
	series, labels, columns, kinds, events []string
	// widths holds each column's index into its columnTypes.
	widths map[string]int
	end    sim.Time
}

// columnTypes lists for each column a value of each type that it may get, in order.
func columnTypes() map[string][]any {
	return map[string][]any{
		"n": {int8(-5), int16(-5), float32(-5), -5.0},
		"u": {uint8(200), uint16(200), int32(200), int64(200)},
		"f": {uint32(1 << 31), float64(1 << 31)},
		"s": {[2]byte{'a', ','}, [5]byte{'a', ','}},
		"t": {sim.Time(7)},
		"b": {true},
	}
}

// edit returns the draft with more declarations, in another order.
func (d draft) edit(t *rapid.T) draft {
	grow := func(have []string, all ...string) []string {
		have = slices.Clone(have)
		for _, name := range all {
			if !slices.Contains(have, name) && (len(have) == 0 || rapid.Bool().Draw(t, name)) {
				have = append(have, name)
			}
		}
		return rapid.Permutation(have).Draw(t, "order")
	}
	next := draft{widths: map[string]int{}, end: d.end}
	// The two tables compete for a file name.
	next.series = grow(d.series, "t 1", "t-1", "t2", "c", "g", "s", "C", "S", "G")
	next.labels = grow(d.labels, "x", "y", "z")
	next.columns = grow(d.columns, "n", "u", "f", "s", "t", "b")
	next.kinds = grow(d.kinds, "ship", "tug", "crane")
	next.events = grow(d.events, "arrive", "leave", "wait")
	for _, c := range next.columns {
		next.widths[c] = rapid.IntRange(d.widths[c], len(columnTypes()[c])-1).Draw(t, "width")
	}
	return next
}

func (d draft) define(b *sim.Builder, name string) {
	switch name[0] {
	case 'c':
		sim.DefineCounter(b, name, "", "")
	case 'g':
		sim.DefineGauge(b, name, "", "", 2, 10, 90)
	case 's':
		sim.DefineSample(b, name, "", "")
	case 'C':
		sim.DefineLabeledCounter(b, name, "", "", d.labels)
	case 'G':
		sim.DefineLabeledGauge(b, name, "", "", d.labels)
	case 'S':
		sim.DefineLabeledSample(b, name, "", "", d.labels)
	case 't':
		var columns []sim.Column
		for _, c := range d.columns {
			columns = append(columns, sim.Column{Name: c, Type: reflect.TypeOf(columnTypes()[c][d.widths[c]])})
		}
		sim.DefineColumnTable(b, name, "", columns)
	}
}

func (d draft) program(t testing.TB) *sim.Program {
	m := sim.Define(sim.Model{Name: "harbour"}, func(b *sim.Builder, _ *struct{}) error {
		for _, name := range d.series {
			d.define(b, name)
		}
		for _, name := range d.events {
			sim.DefineEvent[sim.None](b, name, sim.Interaction)
		}
		for _, name := range d.kinds {
			if kind := sim.DefineKind[sim.None](b, name, ""); name == "ship" {
				sim.Add(kind, sim.Vec{X: 1}, sim.None{})
			}
		}
		return nil
	})
	space := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100}}}
	p, err := sim.NewProgram(m, m.NewParams(), space, 1, d.end)
	if err != nil {
		t.Fatal(err)
	}
	all := slices.Repeat([]bool{true}, len(d.kinds))
	p.SetTracks(sim.Tracks{Formats: []string{"geojson"}, Kinds: all, Tolerance: 1})
	return p
}

// observations returns what d observes at a time, in the terms of a draft that is d or a later one.
func (d draft) observations(at sim.Time, terms draft) (obs []sim.Observation) {
	for i, name := range d.series {
		o := sim.Observation{Time: at, Entity: 1, Op: sim.OpRow, Series: uint16(slices.Index(terms.series, name))}
		value := float64(at) + float64(i)
		switch name[0] {
		case 'c', 'g', 's':
			o.Op, o.Value = sim.OpAdd, value
		case 't':
			o.Row = d.row(terms)
		default:
			label := slices.Index(terms.labels, d.labels[int(at)%len(d.labels)])
			o.Row = byLabel(0, 0, byte(label), sim.OpAdd, value).Row
		}
		obs = append(obs, o, places.Of(&o, sim.Vec{X: value}))
	}
	kind := d.kinds[int(at)%len(d.kinds)]
	event := sim.Observation{Time: at, Series: sim.TraceSeries, Entity: sim.EntityID(kind[0]),
		Kind: uint16(slices.Index(terms.kinds, kind))}
	move := event
	move.Op = sim.OpMove
	published := tracks.Move{Action: tracks.Publish, Time: at, Seq: uint64(at), Motion: sim.At(sim.Vec{X: float64(at)})}
	move.Row = published.AppendRow(nil)
	event.Seq = uint64(at)<<16 | uint64(slices.Index(terms.events, d.events[int(at)%len(d.events)]))
	return append(obs, event, move)
}

func (d draft) row(terms draft) (row []byte) {
	for _, c := range terms.columns {
		value, _ := binary.Append(nil, binary.LittleEndian, columnTypes()[c][terms.widths[c]])
		if !slices.Contains(d.columns, c) {
			clear(value)
		}
		row = append(row, value...)
	}
	return row
}

// editEvery is the time for which each draft runs.
const editEvery = 30

// observedBy returns the observations of draft i.
func observedBy(drafts []draft, i int, terms draft) (obs []sim.Observation) {
	for at := i * editEvery; at < (i+1)*editEvery; at += 7 {
		obs = append(obs, drafts[i].observations(sim.Time(at), terms)...)
	}
	return obs
}

// uninterrupted records the observations of all drafts with the last one. It is told when each
// series and label was added.
func uninterrupted(t testing.TB, drafts []draft, o Options) *Recorder {
	last := drafts[len(drafts)-1]
	r, err := New(last.program(t), o)
	if err != nil {
		t.Fatal(err)
	}
	first := func(has func(draft) bool) sim.Time { return sim.Time(slices.IndexFunc(drafts, has) * editEvery) }
	for _, s := range r.series {
		s.added = first(func(d draft) bool { return slices.Contains(d.series, s.info.Name) })
		countFrom(s.meter, s.added)
		for i, label := range s.info.Labels {
			countFrom(s.meter.(*labeled).each[i], first(func(d draft) bool { return slices.Contains(d.labels, label) }))
		}
	}
	for i := range drafts {
		err = errors.Join(err, r.Observe(observedBy(drafts, i, last)))
	}
	if err := errors.Join(err, r.Finish(last.end)); err != nil {
		t.Fatal(err)
	}
	return r
}

func TestEditedModelsResumeToTheUninterruptedRecording(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		o := drawOptions(rt, filepath.Join(t.TempDir(), "plain"))
		o.Places = true
		drafts := []draft{draft{end: 100}.edit(rt)}
		for i := range 2 {
			next := drafts[i]
			if rapid.IntRange(0, 3).Draw(rt, "edits") < 3 {
				next = next.edit(rt)
			}
			if o.Level > Off {
				next.end = rapid.SampledFrom([]sim.Time{100, 170}).Draw(rt, "end")
			}
			drafts = append(drafts, next)
		}
		want := uninterrupted(t, drafts, o)
		o.Dir += "-edited"
		o.Resumable, o.Rebin = true, true
		x := &interrupted{t: rt, o: o, p: drafts[0].program(t)}
		var err error
		x.r, err = New(x.p, o)
		x.must(err)
		for i, d := range drafts {
			x.save()
			x.must(x.r.Close())
			x.p = d.program(t)
			x.o.ResumeAt = sim.Time(i * editEvery)
			x.resume()
			x.must(x.r.Observe(observedBy(drafts, i, d)))
			x.crash() // the state from before the edit must still be usable
			x.must(x.r.Observe(observedBy(drafts, i, d)))
		}
		checkKindsOfMoves(x)
		x.must(x.r.Finish(x.p.End))
		if got, want := outcome(t, x.r), outcome(t, want); got != want {
			rt.Fatal(differ(got, want))
		}
		if got, want := fmt.Sprint(x.r.places), fmt.Sprint(want.places); got != want {
			rt.Fatal(differ(got, want))
		}
		if drafts[1].end == drafts[2].end {
			checkFork(x, observedBy(drafts, 2, drafts[2]), want)
		}
	})
}

// checkKindsOfMoves reads the spool, since the files of tracks show only whole milliseconds.
func checkKindsOfMoves(x *interrupted) {
	if x.o.Level == Off {
		return
	}
	x.must(x.r.spool.flush())
	x.must(x.r.eachMove(func(o *sim.Observation) error {
		if kind := x.p.Kinds[o.Kind].Name; o.Entity > 1 && o.Entity != sim.EntityID(kind[0]) {
			return fmt.Errorf("entity %c moves as a %s", rune(o.Entity), kind)
		}
		return nil
	}))
}

func checkFork(x *interrupted, rest []sim.Observation, want *Recorder) {
	fork, err := ForkAt(x.p, x.state, x.o.ResumeAt)
	x.must(err)
	fork, err = Fork(x.p, fork.Statistics())
	x.must(err)
	x.must(errors.Join(fork.Observe(rest), fork.Finish(x.p.End)))
	withoutBins := func(st sim.Stats) string {
		st.Bins, st.BinCounts = nil, nil
		return fmt.Sprintf("%+v", st)
	}
	for i := range x.p.Series {
		if got, want := withoutBins(fork.Stats(i)), withoutBins(want.Stats(i)); got != want {
			x.t.Fatal("the fork: ", differ(got, want))
		}
	}
}

func firstDraft() draft {
	return draft{series: []string{"t", "G"}, labels: []string{"x"}, columns: []string{"n", "t"},
		kinds: []string{"ship", "tug"}, events: []string{"arrive", "leave"}, widths: map[string]int{"n": 1}, end: 100}
}

func saveFirstDraft(t *testing.T) (Options, []byte) {
	o := Options{Level: Raw, CSV: true, Parquet: true, Dir: t.TempDir(), Bins: 4, Resumable: true, Rebin: true}
	r, err := New(firstDraft().program(t), o)
	if err != nil {
		t.Fatal(err)
	}
	observed := r.Observe(firstDraft().observations(5, firstDraft()))
	state, err := r.Save()
	if err := errors.Join(observed, err, r.Close()); err != nil {
		t.Fatal(err)
	}
	return o, state
}

func TestAddedSeriesCoverOnlyTheirOwnTime(t *testing.T) {
	o, state := saveFirstDraft(t)
	o.ResumeAt = 40
	d := firstDraft()
	d.series = []string{"g", "c", "G", "t"}
	d.labels = []string{"y", "x"}
	d.columns = []string{"b", "t", "n"}
	r, err := Resume(d.program(t), o, state)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(r.Observe(d.observations(70, d)), r.Finish(100)); err != nil {
		t.Fatal(err)
	}
	gauge, labels := r.Stats(0), r.Stats(2).ByLabel
	got := fmt.Sprint(gauge.Mean, gauge.At, gauge.Bins, r.Stats(1).Bins, labels[0].Mean, labels[1].Mean)
	if want := "37 [NaN 72] [NaN NaN 16 72] [NaN 0 71 0] 36 5.7"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if bins := r.Glance(Query{}).Bins[1]; bins[0] != nil || math.IsNaN(*bins[1]) {
		t.Errorf("the view gets the bins %v", bins)
	}
	const rows = "time_s,time_ns,entity,b,t_ns,n\n5e-09,5,1,false,7,-5\n7e-08,70,1,true,7,-5\n"
	if got := string(storedFile(t, o.Dir, "t.csv")); got != rows {
		t.Error(differ(got, rows))
	}
	for _, want := range []string{`gauge "g" was added at 40ns`, `counter "c" was added`, `"y" at 40ns`, `"b" at 40ns`} {
		if got := fmt.Sprint(r.Warnings()); !strings.Contains(got, want) {
			t.Errorf("the warnings %s lack %s", got, want)
		}
	}
}

func TestEditsThatLoseDataAreRefused(t *testing.T) {
	o, state := saveFirstDraft(t)
	before := snapshot(t, o.Dir)
	retype := func(column int, like any) func(*sim.Program) {
		return func(p *sim.Program) { p.Series[0].Columns[column].Type = reflect.TypeOf(like) }
	}
	for want, edit := range map[string]func(*sim.Program){
		`column "n" of table "t" was int16 and is now int8`: retype(0, int8(0)),
		`was int16 and is now uint64`:                       retype(0, uint64(0)),
		`was int16 and is now sim.Duration`:                 retype(0, sim.Second),
		`was sim.Time and is now int64`:                     retype(1, int64(0)),
		`was int16 and is now int16 of unit "m"`:            func(p *sim.Program) { p.Series[0].Columns[0].Unit = "m" },
		`was int16 and is now missing`:                      func(p *sim.Program) { p.Series[0].Columns[0].Name = "m" },
		`label "x" of series "G"`:                           func(p *sim.Program) { p.Series[1].Labels[0] = "y" },
		`by label and is now counter "G"`:                   func(p *sim.Program) { p.Series[1].Kind = sim.CounterSeries },
	} {
		p := firstDraft().program(t)
		edit(p)
		_, err := Resume(p, o, state)
		if text := fmt.Sprint(err); !strings.Contains(text, want) || !strings.Contains(text, "start a new run") {
			t.Errorf("got %v, want %s and a remedy", err, want)
		}
	}
	if snapshot(t, o.Dir) != before {
		t.Error("a refusal changed the directory")
	}
}

func TestUnknownSectionIsRefused(t *testing.T) {
	r, state := resumable(t, Options{})
	state = sealState(appendSection(bytes.Clone(state[:len(state)-stateSum]), knownTags, nil))
	err := CheckResume(r.prog, r.options, state)
	if !strings.Contains(fmt.Sprint(err), "resume with the version that saved it") {
		t.Errorf("error %v", err)
	}
}

// publisher returns a program with one entity of each kind, and published attributes of type P.
func publisher[P any](t *testing.T, kinds ...string) *sim.Program {
	m := sim.Define(sim.Model{Name: "harbour"}, func(b *sim.Builder, _ *struct{}) error {
		sim.DefinePublic[P](b)
		for _, name := range kinds {
			sim.Add(sim.DefineKind[sim.None](b, name, ""), sim.Vec{X: 1}, sim.None{})
		}
		return nil
	})
	space := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 100, Y: 100}}}
	p, err := sim.NewProgram(m, m.NewParams(), space, 1, sim.Time(sim.Second))
	if err != nil {
		t.Fatal(err)
	}
	all := slices.Repeat([]bool{true}, len(kinds))
	p.SetTracks(sim.Tracks{Formats: []string{"geojson", tracks.Play}, Kinds: all, Tolerance: 1})
	return p
}

func TestTracksFollowEditedPublicationsAndNewKinds(t *testing.T) {
	o := Options{Level: Summary, Dir: t.TempDir(), Resumable: true, ResumeAt: 40}
	r, err := New(publisher[struct{ Side, Load int64 }](t, "ship"), o)
	if err != nil {
		t.Fatal(err)
	}
	move := tracks.Move{Action: tracks.Publish, Seq: 1, Public: tracks.AppendPublic(nil, 0, sim.Body{A: 2, B: 9})}
	observed := r.Observe([]sim.Observation{{Series: sim.TraceSeries, Op: sim.OpMove, Entity: 1, Row: move.AppendRow(nil)}})
	state, err := r.Save()
	if err := errors.Join(observed, err, r.Close()); err != nil {
		t.Fatal(err)
	}
	if r, err = Resume(publisher[struct{ Load, Crew, Side int64 }](t, "ship", "buoy"), o, state); err != nil {
		t.Fatal(err)
	}
	var got []string
	note := func(o *sim.Observation) error {
		move, err := tracks.Decode(o)
		_, public, _ := move.Published()
		got = append(got, fmt.Sprint(move.Entity, move.Time, public))
		return err
	}
	if err := errors.Join(r.spool.flush(), r.eachMove(note), r.Finish(r.prog.End)); err != nil {
		t.Fatal(err)
	}
	if want := []string{"1 0s {0 0 0 0}", "1 0s {9 0 2 0}", "2 40ns {0 0 0 0}"}; !slices.Equal(got, want) {
		t.Errorf("got the moves %q, want %q", got, want)
	}
	if !bytes.Contains(storedFile(t, o.Dir, "tracks.geojson"), []byte("buoy")) {
		t.Error("the new kind has no track")
	}
}
