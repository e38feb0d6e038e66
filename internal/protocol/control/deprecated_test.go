package control

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

// agendaFields returns the Agenda and the Saving of m, or nil if it has none.
func agendaFields(m Message) (*Agenda, *Saving) {
	switch m := m.(type) {
	case *Cut:
		return &m.Agenda, &m.Saving
	case *Parcel:
		return &m.Agenda, &m.Saving
	case *Frozen:
		return &m.CutAgenda, &m.CutSaving
	}
	return nil, nil
}

func reparse(t *testing.T, m Message) Message {
	t.Helper()
	m, err := Parse(Append(nil, m))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestSavingIsEncodedAndFilledIn(t *testing.T) {
	for _, m := range []Message{
		&Cut{Saving: Saving{4, 3}}, &Cut{Agenda: Agenda{Save: 4, Last: 3}},
		&Parcel{Saving: Saving{4, 3}}, &Parcel{Agenda: Agenda{Save: 4, Last: 3}},
		&Frozen{CutSaving: Saving{4, 3}}, &Frozen{CutAgenda: Agenda{Save: 4, Last: 3}},
	} {
		if a, s := agendaFields(reparse(t, m)); *a != (Agenda{Save: 4, Last: 3}) || *s != (Saving{4, 3}) {
			t.Errorf("%#v was parsed with %+v and %+v", m, *a, *s)
		}
	}
}

func TestParsedMessageChangesThroughAgendaOrSaving(t *testing.T) {
	sent := Agenda{4, 3, "map"}
	for _, c := range []struct {
		change func(*Agenda, *Saving)
		want   Agenda
	}{
		{func(a *Agenda, _ *Saving) { *a = Agenda{} }, Agenda{}},
		{func(_ *Agenda, s *Saving) { *s = Saving{} }, Agenda{Map: "map"}},
		{func(a *Agenda, s *Saving) { a.Save, s.Last = 6, 5 }, Agenda{6, 5, "map"}},
	} {
		for _, m := range []Message{&Cut{Agenda: sent}, &Parcel{Agenda: sent}, &Frozen{CutAgenda: sent}} {
			m = reparse(t, m)
			c.change(agendaFields(m))
			if got, _ := agendaFields(reparse(t, m)); *got != c.want {
				t.Errorf("%T: got %+v, want %+v", m, *got, c.want)
			}
		}
	}
}

// The scripts go as recorded when the machines are handed messages that name their checkpoints only
// in a Saving.
func TestMachinesHonourSaving(t *testing.T) {
	onlySaving := func(m Message) Message {
		switch m := m.(type) {
		case *Cut:
			m.Agenda, m.initial = Agenda{Map: m.Map}, Saving{}
		case *Parcel:
			m.Agenda, m.initial = Agenda{Map: m.Map}, Saving{}
		case *Frozen:
			m.CutAgenda, m.initial = Agenda{Map: m.CutAgenda.Map}, Saving{}
		}
		return m
	}
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal("no scripts", err)
	}
	for _, file := range files {
		want, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		s := &script{t: t}
		for line := range bytes.Lines(want) {
			if s.play(line); s.c != nil {
				s.c.mutate = onlySaving
			}
		}
		if got := s.out.String(); got != string(want) {
			t.Errorf("%s differs:\n%s", file, difference(string(want), got))
		}
	}
}
