package saved

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/live/governor"
	"github.com/simnode/simnode/sim"
)

// writeJournal returns a directory whose journal has three changes, the file's content, and its
// length after each line.
func writeJournal(t testing.TB) (d *Dir, data []byte, ends []int64) {
	d = &Dir{Path: t.TempDir(), Settings: Settings{Participants: []gate.Terms{{Name: "a"}}}}
	j, err := d.OpenJournal(gate.New(d.Settings.Participants, 0, nil))
	for n := uint64(1); err == nil && n <= 3; n++ {
		ends = append(ends, j.size)
		in := sim.Input{Time: sim.Time(n), Participant: "a", Sequence: n, Values: []sim.InputValue{{Text: "two\nlines"}}}
		err = j.Append(gate.Change{Participant: "a", Inputs: []sim.Input{in}, Next: n + 1, Bound: in.Time})
	}
	if err != nil {
		t.Fatal(err)
	}
	defer j.Close()
	data, _ = os.ReadFile(d.file(journalFile))
	return d, data, append(ends, j.size)
}

func TestAJournalCutAnywhereKeepsItsWholeLines(t *testing.T) {
	_, data, ends := writeJournal(t)
	whole := 0
	for size := ends[0]; size <= int64(len(data)); size++ {
		if whole+1 < len(ends) && size == ends[whole+1] {
			whole++
		}
		if s, err := readJournal(data[:size]); err != nil || len(s.Since(0)) != whole || s.Fence() != sim.Time(whole) {
			t.Fatalf("%d bytes: %+v, %v; want %d inputs", size, s, err, whole)
		}
	}
}

func TestADamagedJournalIsRefused(t *testing.T) {
	d, data, _ := writeJournal(t)
	if _, err := d.Gate(Point{At: 4}); err == nil || !strings.Contains(err.Error(), "before the checkpoint at 4ns") {
		t.Errorf("a journal that is older than the checkpoint: %v", err)
	}
	for i := range data[:len(data)-1] {
		data[i] ^= 1
		if _, err := readJournal(data); err == nil {
			t.Fatalf("a change of byte %d is not noticed", i)
		}
		data[i] ^= 1
	}
}

func FuzzJournal(f *testing.F) {
	_, data, _ := writeJournal(f)
	f.Add(data)
	f.Fuzz(func(t *testing.T, data []byte) {
		if s, err := readJournal(data); err == nil && s.Journal(nil).Fence() != s.Fence() {
			t.Errorf("the journal of %+v has another fence", s)
		}
	})
}

// A program that knows only version 1 would repeat the run without the inputs that are gone.
func TestOnlyARolledJournalHasVersion2AndAFailedRollOverLosesNothing(t *testing.T) {
	d, data, _ := writeJournal(t)
	state, _ := readJournal(data)
	j, err := d.OpenJournal(state)
	if err != nil || !strings.HasPrefix(string(data), "simnode run, journal 1\n") {
		t.Fatalf("%s, %v", data, err)
	}
	defer j.Close()
	commit := func(c gate.Change) error {
		next, _ := state.Apply(c)
		err := j.Commit(c, next)
		if err == nil {
			state = next
		}
		return err
	}
	obstacle := filepath.Join(d.file(journalFile)+stored.TempSuffix, "x")
	if err := os.MkdirAll(obstacle, 0o700); err != nil || commit(gate.Change{Forget: 2}) == nil {
		t.Fatalf("the roll-over has not failed: %v", err)
	}
	err = errors.Join(os.RemoveAll(filepath.Dir(obstacle)), commit(gate.Change{Participant: "a", Bound: 4}),
		commit(gate.Change{Forget: 2}), commit(gate.Change{Participant: "a", Bound: 5}))
	data, _ = os.ReadFile(d.file(journalFile))
	if got, _ := readJournal(data); err != nil || !strings.HasPrefix(string(data), "simnode run, journal 2\n") || got.Fence() != 5 || len(got.Since(0)) != 2 {
		t.Errorf("%s, %v", data, err)
	}
}

func TestTheGovernorsBoundsDoNotFillTheJournal(t *testing.T) {
	for _, terms := range [][]gate.Terms{nil, {{Name: "a"}}} {
		d := &Dir{Path: t.TempDir(), Settings: Settings{Participants: terms}}
		state := gate.New(terms, 0, nil).Governed(0)
		j, err := d.OpenJournal(state)
		commit := func(factor int, bound sim.Time) {
			c := state.Governor.Change(governor.Decision{Factor: factor, Bound: bound}, 100)
			if err == nil {
				state, _ = state.Apply(c)
				err = j.Commit(c, state)
			}
		}
		commit(1, 1)
		commit(1, 2)
		commit(4, 3)
		commit(4, 4)
		j.waste += leastWaste
		commit(4, 5)
		if err = errors.Join(err, j.Close()); err != nil {
			t.Fatal(err)
		}
		wantBound, wantLines := sim.Time(3), 4
		if terms != nil {
			wantBound, wantLines = 5, 2
		}
		data, _ := os.ReadFile(d.file(journalFile))
		stored, err := d.Gate(Point{})
		if err != nil || stored.Governor.Bound != wantBound || stored.Governor.Factor != 4 || len(stored.All()) != 2 {
			t.Fatalf("participants %v: got %+v and error %v, want the bound %v", terms, stored, err, wantBound)
		}
		if text := string(data); !strings.HasPrefix(text, governedHeader) || strings.Count(text, "\n") != wantLines {
			t.Errorf("participants %v: got\n%swant version 3 and %d lines", terms, text, wantLines)
		}
	}
}

func TestAStoredJournalWithAGovernorOpens(t *testing.T) {
	data, err := os.ReadFile("testdata/stored/fb6b626/journal-3")
	if err != nil {
		t.Fatal(err)
	}
	s, err := readJournal(data)
	want := gate.Governor{State: governor.State{Bound: 2972327709, Factor: 8, Since: 2482059947}, Next: 3}
	if err != nil || *s.Governor != want || len(s.All()) != 2 {
		t.Errorf("got %+v and error %v, want two changes and %+v", s, err, want)
	}
}
