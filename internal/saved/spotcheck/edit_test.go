package spotcheck

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// plant describes a model whose machines have states of type S.
type plant[S any] struct {
	// work is what a machine does each second.
	work func(c *sim.Context, s *S)
	// first declares more, before all else.
	first func(b *sim.Builder)
	// audits gives the machines a further event, and spawns makes each tick spawn a part.
	audits, spawns bool
	// period defaults to a second.
	period sim.Duration
	// load is the payload of a tick, and the value that it records.
	load        int16
	labels      string
	corrections []string
}

func (m plant[S]) scenario(t *testing.T) *Scenario {
	model := sim.Define(sim.Model{Name: "plant", Version: 1}, m.setUp)
	model.Corrections = m.corrections
	setUp := func(end sim.Time) (*sim.Program, error) {
		return sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, end)
	}
	p, err := setUp(short)
	if err != nil {
		t.Fatal(err)
	}
	return &Scenario{Program: p, SetUp: setUp}
}

func (m plant[S]) setUp(b *sim.Builder, _ *struct{}) error {
	type order struct{ Load int16 }
	type part struct{ Size float64 }
	type row struct {
		Load int16 `col:"load"`
	}
	b.SetLimits(sim.Limits{Lookahead: sim.Second})
	if m.first != nil {
		m.first(b)
	}
	machines := sim.DefineKind[S](b, "machine", "")
	parts := sim.DefineKind[part](b, "part", "")
	tick := sim.DefineEvent[order](b, "tick", sim.Planned)
	loads := sim.DefineTable[row](b, "loads", "")
	shifts := sim.DefineLabeledCounter(b, "shifts", "1", "", strings.Fields("early "+m.labels))
	sim.OnStart(parts, func(c *sim.Context, s *part) { s.Size = c.Rand().Uniform(0, 1) })
	sim.Handle(machines, tick, func(c *sim.Context, s *S, _ order) {
		m.work(c, s)
		loads.Write(c, row{m.load})
		for label := range 1 + len(strings.Fields(m.labels)) {
			shifts.Add(c, label, 1)
		}
		if m.spawns {
			sim.Spawn(c, parts, sim.Vec{}, part{})
		}
		tick.Schedule(c, max(m.period, sim.Second), order{m.load})
	})
	for range 3 {
		tick.Init(b, sim.Add(machines, sim.Vec{}, *new(S)), 0, order{})
	}
	if m.audits {
		audit := sim.DefineEvent[sim.None](b, "audit", sim.Planned)
		sim.OnStart(machines, func(c *sim.Context, _ *S) { audit.Schedule(c, sim.Second, sim.None{}) })
		sim.Handle(machines, audit, func(c *sim.Context, _ *S, _ sim.None) { c.Again(sim.Second) })
	}
	return nil
}

type visit struct {
	Length int16
	Name   string
}

type machine struct {
	Hours  [3]int32
	Visits []visit
	Wear   float32
}

func workAt(shift int) func(*sim.Context, *machine) {
	return func(_ *sim.Context, s *machine) {
		s.Hours[shift]++
		s.Visits = append(s.Visits, visit{-3, "oil"})
		s.Wear += 0.1
	}
}

// rebuilt is machine with reordered, widened, renamed and new fields.
type rebuilt struct {
	Repairs int `default:""`
	Wear    float32
	Calls   []call     `was:"Visits"`
	Hours   [4]float64 `default:""`
}

type call struct {
	Name    string
	Cost    int   `default:"7"`
	Minutes int64 `was:"Length"`
}

func rebuiltWork(shift int, minutes int64) func(*sim.Context, *rebuilt) {
	return func(_ *sim.Context, s *rebuilt) {
		s.Repairs++
		s.Hours[shift]++
		s.Hours[3] += 2
		s.Calls = append(s.Calls, call{"oil", 7, minutes})
		s.Wear += 0.1
	}
}

func declareMore(b *sim.Builder) {
	sim.DefineKind[sim.None](b, "idler", "")
	sim.DefineEvent[sim.None](b, "rest", sim.Planned)
	sim.DefineCounter(b, "rests", "1", "")
}

func storedSample[S any](t *testing.T, m plant[S]) *Sample {
	return storedBy(t, "other", accepted(t, m.scenario(t), nil, Run).Sample)
}

func TestHarmlessEditsPassTheComparisonByName(t *testing.T) {
	was := storedSample(t, plant[machine]{work: workAt(0)})
	edited := plant[rebuilt]{work: rebuiltWork(0, -3), first: declareMore, audits: true, labels: "late"}
	for _, purpose := range []Purpose{Run, Report, Fork, Results} {
		v := accepted(t, edited.scenario(t), was, purpose)
		if !v.Change.IsEdit() || strings.Contains(v.Note, "differs") || v.Change.Unchecked != "" {
			t.Errorf("purpose %d: got %q", purpose, v.Note)
		}
	}
}

func TestAnEditOfTheDeclarationsHidesNoOtherEdit(t *testing.T) {
	was := storedSample(t, plant[machine]{work: workAt(0)})
	same := rebuiltWork(0, -3)
	for want, edited := range map[string]plant[rebuilt]{
		"(field Hours[] of kind machine)":          {work: rebuiltWork(1, -3)},
		"(field Calls[].Minutes of kind machine)":  {work: rebuiltWork(0, 3)},
		"; event tick of kind machine;":            {work: same, period: 2 * sim.Second},
		"field Load of event tick of kind machine": {work: same, load: 1},
		"column load of table loads":               {work: same, load: 1},
		"the entities of kind part":                {work: same, spawns: true},
	} {
		for _, purpose := range []Purpose{Run, Report, Fork, Results} {
			_, err := edited.scenario(t).Check(t.Context(), was, purpose)
			if !usage.Is(err) || !strings.Contains(err.Error(), want) {
				t.Errorf("purpose %d: got %v, want a refusal with %q", purpose, err, want)
			}
		}
		edited.corrections = []string{"as advised"}
		if note := accepted(t, edited.scenario(t), was, Run).Note; !strings.Contains(note, want) {
			t.Errorf("after a correction: got %q, want %q", note, want)
		}
	}
}

func TestDifferencesThatAHarmlessEditExplainsAreOnlyNamed(t *testing.T) {
	was := storedSample(t, plant[machine]{work: workAt(0), spawns: true})
	shifted := plant[machine]{work: workAt(0), spawns: true, audits: true}
	note := accepted(t, shifted.scenario(t), was, Run).Note
	if !strings.Contains(note, "(field Size of kind part), perhaps only because") {
		t.Errorf("with other IDs of spawned entities: got %q", note)
	}
	unshifted := plant[machine]{work: workAt(1), spawns: true, first: declareMore}
	if _, err := unshifted.scenario(t).Check(t.Context(), was, Run); !usage.Is(err) {
		t.Errorf("with the same IDs of spawned entities: got %v, want a refusal", err)
	}

	type worn[F float32 | float64] struct {
		Wear  F
		Shown float64
	}
	was = storedSample(t, plant[worn[float32]]{work: func(_ *sim.Context, s *worn[float32]) {
		s.Wear += 0.13
		s.Shown = float64(s.Wear)
	}})
	wide := plant[worn[float64]]{work: func(_ *sim.Context, s *worn[float64]) {
		s.Wear += 0.13
		s.Shown = s.Wear
	}}
	note = accepted(t, wide.scenario(t), was, Run).Note
	if !strings.Contains(note, "(field Shown of kind machine), perhaps only because a wider") {
		t.Errorf("with a wider float: got %q", note)
	}
}

func TestASampleOfAnEarlierReleaseSaysThatStatesWereNotCompared(t *testing.T) {
	was := storedSample(t, plant[machine]{work: workAt(0)})
	was.ByName = nil
	v := accepted(t, plant[rebuilt]{work: rebuiltWork(1, -3), labels: "late"}.scenario(t), was, Run)
	if !strings.Contains(v.Note, "its states were not compared") || v.Sample.ByName == nil {
		t.Errorf("got %q", v.Note)
	}
	slower := plant[rebuilt]{work: rebuiltWork(0, -3), period: 2 * sim.Second}
	_, err := slower.scenario(t).Check(t.Context(), was, Run)
	if !usage.Is(err) || !strings.Contains(err.Error(), "the number of events; series loads") {
		t.Errorf("got %v, want a refusal that names the events and the series", err)
	}
}

func TestTheComparisonFollowsWhatTheAuthorSays(t *testing.T) {
	was := storedSample(t, plant[machine]{work: workAt(0), audits: true})
	renumbered := plant[rebuilt]{work: rebuiltWork(1, -3), audits: true}
	_, err := renumbered.scenario(t).Check(t.Context(), was, Run)
	if !usage.Is(err) || !strings.Contains(err.Error(), "translate the stored ones with sim.Convert") {
		t.Errorf("without a conversion: got %v", err)
	}
	converted := plant[machine]{work: workAt(1), audits: true, first: func(b *sim.Builder) {
		sim.Convert(b, "kind machine", "shifts", func(old struct{ Hours [3]int32 }, s *machine) {
			s.Hours[0], s.Hours[1] = old.Hours[1], old.Hours[0]
		})
	}}
	if note := accepted(t, converted.scenario(t), was, Run).Note; strings.Contains(note, "differs") {
		t.Errorf("with a conversion: got %q", note)
	}

	type nested struct {
		Log struct {
			Hours [3]int32 `was:"Hours"`
		}
		Wear float32
	}
	for shift, want := range []string{"", "(field Log.Hours[] of kind machine)"} {
		moved := plant[nested]{audits: true}
		moved.first = func(b *sim.Builder) { b.Dropped("field Visits of kind machine") }
		moved.work = func(_ *sim.Context, s *nested) {
			s.Log.Hours[shift]++
			s.Wear += 0.1
		}
		_, err := moved.scenario(t).Check(t.Context(), was, Run)
		if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
			t.Errorf("with a moved field and shift %d: got %v, want %q", shift, err, want)
		}
	}

	dropped := plant[machine]{work: workAt(1), first: func(b *sim.Builder) { b.Dropped("event audit") }}
	if note := accepted(t, dropped.scenario(t), was, Run).Note; !strings.Contains(note, "event audit has") {
		t.Errorf("with a dropped event that has acted: got %q", note)
	}
}
