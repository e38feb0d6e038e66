package schema

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

type setup = func(b *sim.Builder)

func programOf(t testing.TB, parts ...setup) *sim.Program {
	model := sim.Define(sim.Model{Name: "test"}, func(b *sim.Builder, _ *struct{}) error {
		all(parts...)(b)
		return nil
	})
	p, err := sim.NewProgram(model, new(struct{}), sim.Space{}, 1, 1000)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func afterStoring(t *testing.T, d *Description) *Description {
	stored, err := Decode(d.Encode())
	if err != nil {
		t.Fatal(err)
	}
	return stored
}

func all(parts ...setup) setup {
	return func(b *sim.Builder) {
		for _, part := range parts {
			part(b)
		}
	}
}

func kindOf[S any](name string, states ...S) setup {
	return func(b *sim.Builder) {
		k := sim.DefineKind[S](b, name, "")
		for _, s := range states {
			sim.Add(k, sim.Vec{}, s)
		}
	}
}

func cured[T any]() setup { return kindOf[struct{ Cured T }]("ward") }

func eventOf[P any](name string, p sim.Priority) setup {
	return func(b *sim.Builder) { sim.DefineEvent[P](b, name, p) }
}

func labelled(unit string, labels ...string) setup {
	return func(b *sim.Builder) { sim.DefineLabeledCounter(b, "cases", unit, "", labels) }
}

func tableOf[T any](b *sim.Builder) {
	sim.DefineTable[struct {
		Days T `col:"days"`
	}](b, "stays", "")
}

func phases(names ...string) setup {
	return func(b *sim.Builder) {
		b.SetSteps(100, sim.AllAtOnce)
		for _, name := range names {
			sim.DefinePhase(b, name)
		}
	}
}

func fieldOf(width int) setup {
	return func(b *sim.Builder) { sim.DefineField(b, "grass", "", sim.Lattice{Width: width, Height: 1}) }
}

// alarms encodes itself, and holds numbers of events.
type alarms struct{ ByBed map[int]sim.Ref }

func (*alarms) AppendState(dst []byte) []byte { return append(dst, 7) }
func (*alarms) LoadState([]byte) error        { return nil }

func TestEditsWithLossAreRefusedByName(t *testing.T) {
	nothing := all()
	cure, die := eventOf[int]("cure", sim.Planned), eventOf[int]("die", sim.Planned)
	for _, c := range []struct {
		was, now setup
		want     string
	}{
		{cured[int](), cured[int32](), "field Cured of kind ward was int64 and is now int32"},
		{cured[int8](), cured[uint64](), "was int8 and is now uint64"},
		{cured[uint32](), cured[int32](), "was uint32 and is now int32"},
		{cured[int32](), cured[float32](), "was int32 and is now float32"},
		{cured[float64](), cured[int](), "was float64 and is now int64"},
		{cured[int](), cured[sim.Duration](), "was int64 and is now sim.Duration"},
		{cured[[3]int](), cured[[2]int](), "was [3]int64 and is now [2]int64"},
		{cured[[]int](), cured[[]string](), "field Cured[] of kind ward was int64 and is now string"},
		{cured[int](), cured[alarms](), "is now a type with AppendState"},
		{cured[int](), kindOf[struct{ Healed int }]("ward"), "is now missing: if it has a new name or place, tag it `was:\"Cured\"`"},
		{cured[int](), nothing, "kind ward is stored but is now missing"},
		{cure, eventOf[bool]("cure", sim.Planned), "the payload of event cure was int64 and is now bool"},
		{cure, eventOf[int]("cure", sim.State), "the priority of event cure was planned and is now state"},
		{all(cured[alarms](), cure), all(cured[alarms](), die, cure), "holds a sim.Ref"},
		{kindOf("ward", 1), kindOf("ward", 1, 2), "added 1 entities of kind ward and now adds 2"},
		{kindOf("ward", 1), all(kindOf("lab", 1), kindOf("ward", 1)), "kind ward have other IDs (the first was 1 and is now 2)"},
		{labelled("1", "a", "b"), labelled("1", "b", "a", "c"), "the labels of series cases"},
		{labelled("m", "a"), labelled("s", "a"), `the unit of series cases was "m" and is now "s"`},
		{labelled("1", "a"), func(b *sim.Builder) { sim.DefineSample(b, "cases", "1", "") }, "was a counter by label and is now a sample"},
		{tableOf[float64], tableOf[float32], "column days of table stays was float64 and is now float32"},
		{tableOf[int], tableOf[float64], "column days of table stays was int64 and is now float64"},
		{phases("move", "eat"), phases("eat", "move"), "keep the order of the phases"},
		{fieldOf(3), fieldOf(4), "field grass was 3 x 1 cells"},
		{func(b *sim.Builder) { sim.DefinePublic[int](b) }, nothing, "publication int is stored"},
		{nothing, func(b *sim.Builder) { sim.DefineGroup(b, "staff", sim.AnyKind) }, "kind host belongs to group staff"},
		{nothing, func(b *sim.Builder) { b.SetLimits(sim.Limits{Lookahead: 1}) }, "the lookahead was"},
	} {
		host := kindOf("host", 0)
		stored := Of(programOf(t, c.was, host))
		if changes, err := Compare(afterStoring(t, stored), stored); err != nil || changes != nil {
			t.Errorf("%s: without the edit: %q, %v", c.want, changes, err)
		}
		_, err := Compare(afterStoring(t, stored), Of(programOf(t, c.now, host)))
		if !usage.Is(err) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v\nwant %s", err, c.want)
		}
	}
}

// expectState converts the state of entity 1, and compares it with the one of the edited setup.
func expectState(t *testing.T, was, now setup) (changes []string) {
	t.Helper()
	stored, edited := programOf(t, was), programOf(t, now)
	state := func(p *sim.Program) []byte { return p.Kinds[p.EntityKind[0]].InitialStore().Append(nil, 0) }
	m, err := Match(afterStoring(t, OfEntities(stored)), OfEntities(edited))
	if err != nil {
		t.Fatal(err)
	}
	got, err := m.State(1, stored.EntityKind[0], state(stored))
	if err != nil || !bytes.Equal(got, state(edited)) {
		t.Errorf("%x, want %x: %v", got, state(edited), err)
	}
	return m.changes
}

func TestARenamedFieldKeepsItsValue(t *testing.T) {
	type renamed struct {
		Cured  string  `default:""`
		Healed float64 `was:"Cured"`
		Alarms alarms  `default:""`
	}
	edited := kindOf("ward", renamed{Healed: -20})
	got := expectState(t, kindOf("ward", struct{ Cured int }{-20}), edited)
	want := []string{
		"field Cured of kind ward is now named Healed",
		"kind ward has the new field Cured, which starts from zero",
		"field Healed of kind ward is converted from int64 to float64",
		"kind ward has the new field Alarms, which starts from zero",
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("%q\nwant %q", got, want)
	}
	if again := expectState(t, edited, edited); again != nil {
		t.Errorf("the tag applies a second time: %q", again)
	}
}

func TestStatesFollowTheDeclarationsThatTheyName(t *testing.T) {
	type holder struct {
		Own, Others, Any sim.KindSet
		Seen             []sim.Occupant[int8]
		Level            sim.Gauge
		Unset            sim.Ref
	}
	model := func(b *sim.Builder) {
		k := sim.DefineKind[holder](b, "ward", "")
		sim.DefineEvent[int](b, "cure", sim.Planned)
		sim.Add(k, sim.Vec{}, holder{
			Own: k.Set(), Others: ^k.Set(), Any: sim.AnyKind,
			Seen:  []sim.Occupant[int8]{{Kind: k.Number()}},
			Level: sim.DefineGauge(b, "level", "1", "", 0),
		})
	}
	expectState(t, model, all(kindOf[int]("lab"), labelled("1", "a"), eventOf[int]("die", sim.State), model))
}

func TestAFileInAStateIsItsNameAndData(t *testing.T) {
	plain := struct {
		Name string
		Data []byte
	}{"a.csv", []byte{1}}
	file := sim.File{Name: plain.Name, Data: plain.Data}
	if changes := expectState(t, kindOf("ward", plain), kindOf("ward", file)); changes != nil {
		t.Error(changes)
	}
}

// Checkpoints hold this text, so a change to it needs a migration.
func TestTheStoredFormStays(t *testing.T) {
	p := programOf(t, fieldOf(3), labelled("1", "a"), phases("move"), kindOf("ward", struct{ Due []sim.Time }{}))
	d := Of(p)
	var want bytes.Buffer
	indented, _ := os.ReadFile("testdata/description.json")
	if err := json.Compact(&want, indented); err != nil || want.String() != string(d.Encode()) {
		t.Errorf("%s\nwant\n%s\n%v", d.Encode(), &want, err)
	}
	p.Release()
	var read *Description
	text, _ := json.Marshal(Of(p))
	if err := json.Unmarshal(text, &read); err != nil || !read.Equal(d) {
		t.Errorf("after Release and JSON: %s, %v", text, err)
	}
}

// Nobody could tag the state that an upgrade adds to the platforms of a user's program.
func TestOnlyTheFieldsThatSimnodeAddsMayStartFromZero(t *testing.T) {
	platformWith := func(parts ...reflect.Type) setup {
		fields := []reflect.StructField{{Name: "Core", Type: reflect.TypeFor[bool]()}}
		for _, part := range parts {
			fields = append(fields, reflect.StructField{Name: "pump", PkgPath: module + "platform", Type: part})
		}
		return func(b *sim.Builder) {
			sim.Add(sim.DefineKindOf[bool](b, "post", "", reflect.StructOf(fields)), sim.Vec{}, false)
		}
	}
	for part, want := range map[reflect.Type]string{
		reflect.TypeFor[sim.Turn]():               "<nil>",
		reflect.TypeFor[struct{ Flow float64 }](): "field pump.Flow of kind post is new",
		reflect.TypeFor[float64]():                "no field to tag",
	} {
		edited := programOf(t, platformWith(part))
		m, err := Match(afterStoring(t, Of(programOf(t, platformWith()))), Of(edited))
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(m.UseSetup(edited)); !strings.Contains(got, want) {
			t.Errorf("%v: %s\nwant %s", part, got, want)
		}
	}
}

func TestAFieldThatDigestsLeaveOutMayBeNew(t *testing.T) {
	type counts struct {
		Lost int64 `default:""`
	}
	before := kindOf("ward", struct{ Cured int }{})
	after := kindOf("ward", struct {
		Cured       int
		_undigested counts
	}{_undigested: counts{Lost: 1}})
	m, err := Match(afterStoring(t, Of(programOf(t, before))), Of(programOf(t, after)))
	if err != nil || !m.DiffersUndigested() || m.changes != nil {
		t.Errorf("got the mapping %+v and the error %v", m, err)
	}
}

func TestAFieldThatDigestsLeaveOutMayBeMissing(t *testing.T) {
	type counts struct{ Lost int64 }
	before := kindOf("ward", struct {
		Cured       int
		_undigested counts
	}{_undigested: counts{Lost: 1}})
	after := kindOf("ward", struct{ Cured int }{})
	m, err := Match(afterStoring(t, Of(programOf(t, before))), Of(programOf(t, after)))
	if err != nil || !m.DiffersUndigested() || m.changes != nil {
		t.Errorf("got the mapping %+v and the error %v", m, err)
	}
}
