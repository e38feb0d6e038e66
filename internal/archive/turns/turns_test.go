package turns_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/turnstest"
)

const (
	a = "aaaaaaaaaaaaaaaa"
	b = "bbbbbbbbbbbbbbbb"
	c = "cccccccccccccccc"
	d = "dddddddddddddddd"
)

// store is a turns.Store on machines whose clocks stand still.
type store struct{ turns.Store }

func (s *store) start(request string, program ...string) (turns.Choice, error) {
	r := turns.Request{Program: program, Resume: request == turnstest.Newest, Now: time.Unix(1e9, 0)}
	if !r.Resume {
		r.Build = request
	}
	choice, err := turns.Choose(s.Store, r)
	if err == nil {
		s.Turns = slices.DeleteFunc(s.Turns, func(t turns.Turn) bool { return t.Program[0] == program[0] })
		s.Turns = append(s.Turns, choice.Turn)
	}
	return choice, err
}

func (s *store) add(name string, authors ...string) {
	s.Work = append(s.Work, turns.Work{Name: name, Authors: authors, Extent: 10, Bytes: 1000})
}

func (s *store) prune(t *testing.T, named ...string) turns.Pruning {
	t.Helper()
	p, err := turns.Prune(s.Store, nil, named)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func (s *store) counted(t turns.Turn) (names []string) {
	for _, w := range s.Work {
		if t.Counts(w) {
			names = append(names, w.Name)
		}
	}
	slices.Sort(names)
	return names
}

func (s *store) want(t *testing.T, names string, request string, program ...string) turns.Choice {
	t.Helper()
	choice, err := s.start(request, program...)
	if got := strings.Join(s.counted(choice.Turn), " "); got != names || err != nil {
		t.Errorf("%v with the request %q uses %q (%v), want %q", program, request, got, err, names)
	}
	return choice
}

func namesOf(work []turnstest.Work) (names []string) {
	for _, w := range work {
		names = append(names, w.Name)
	}
	slices.Sort(names)
	return names
}

func TestRandomStartsHaveTheOutcomesOfTheManual(t *testing.T) {
	rows := map[string]bool{turnstest.MergesOwn: true, turnstest.MergesOther: true, turnstest.MergesBoth: true}
	for seed, end := tier.Seeds(3000); seed < end; seed++ {
		random := rand.New(rand.NewPCG(seed, 0))
		var s store
		var table turnstest.Store
		for step := range 14 {
			program, request := table.Draw(random, []string{a, b, c, d})
			want := table.Start(program, request)
			rows[want.Row] = true
			got, err := s.start(request, program)
			var named []string
			for _, p := range got.Aside {
				named = append(named, p.Build)
			}
			if (err != nil) != want.IsRefused || got.Adopts != want.Adopts || !slices.Equal(named, want.Named) ||
				!slices.Equal(s.counted(got.Turn), namesOf(want.Usable)) {
				t.Fatalf("seed %d, step %d, %s with %q: got %+v (%v), want %+v", seed, step, program, request, got, err, want)
			}
			if want.IsRefused || random.IntN(4) == 0 { // or killed before it has stored anything
				continue
			}
			// Ranks continue one checkpoint, and inherit its authors.
			w := turnstest.Work{Name: fmt.Sprint(step), Authors: []string{program}}
			if n := len(want.Usable); n > 0 && seed%2 == 0 {
				w.Authors = append(slices.Clone(want.Usable[random.IntN(n)].Authors), program)
			}
			table.Add(w)
			s.add(w.Name, w.Authors...)
			wantPruningToKeep(t, s, got.Turn)
		}
	}
	manual, err := os.ReadFile("../../../docs/reference/changed-programs.md")
	for row := range rows {
		if row != "" && !strings.Contains(string(manual), "\n| "+row+" |") {
			t.Errorf("the manual has no row %q (%v)", row, err)
		}
	}
	if len(rows) != 11 && os.Getenv("SIMNODE_SEEDS") == "" {
		t.Errorf("the sequences have met only the rows %v", rows)
	}
}

// wantPruningToKeep checks that, of work that holds no run, only that of the newest turn survives a
// pruning.
func wantPruningToKeep(t *testing.T, s store, newest turns.Turn) {
	t.Helper()
	p := s.prune(t)
	kept := s.counted(newest)
	var removedBytes int64
	for _, program := range p.Removed {
		removedBytes += program.Bytes
	}
	isKept := func(w turns.Work) bool { return slices.Contains(kept, w.Name) }
	if len(kept)+len(p.Work) != len(s.Work) || slices.ContainsFunc(p.Work, isKept) || removedBytes != int64(1000*len(p.Work)) {
		t.Fatalf("of %+v, pruning removes %+v, but should keep %v", s, p, kept)
	}
}

func TestAnAdoptionLeavesOutWhatIsStoredLater(t *testing.T) {
	var s store
	s.want(t, "", "", a)
	s.add("1", a)
	s.want(t, "1", turnstest.Newest, b)
	s.Work[0].Extent = 20
	s.add("2", a)
	choice := s.want(t, "", turnstest.Newest, b)
	if got := choice.Turn.Counted(s.Work[0]); got != 10 || len(choice.Aside) != 1 {
		t.Errorf("%d of the first work counts, and %v is named", got, choice.Aside)
	}
	s.want(t, "1 2", a, b)
}

func TestEitherOfTwoProgramsAdoptsTheirJointRun(t *testing.T) {
	for _, program := range []string{a, b, c} {
		var s store
		s.want(t, "", "", a)
		s.want(t, "", "", b)
		s.add("joint", a, b)
		s.want(t, "joint", turnstest.Newest, program)
	}
}

func TestTheBuildsOfOneProgramShareItsWorkAndItsAdoption(t *testing.T) {
	var s store
	s.want(t, "", "", a)
	s.add("1", a)
	s.want(t, "1", turnstest.Newest, b, c)
	s.add("2", b)
	if choice := s.want(t, "1 2", turnstest.Newest, c, b); choice.Adopts != "" {
		t.Errorf("the second build adopts %s again", choice.Adopts)
	}
	if choice := s.want(t, "", "", d); len(choice.Aside) != 2 {
		t.Errorf("got the programs %v, want two", choice.Aside)
	}
	s.want(t, "1 2", b, d)
}

func TestTheStoresOfEarlierReleases(t *testing.T) {
	var s store
	s.add("1", "")
	s.add("2", a)
	s.want(t, "1 2", turnstest.Newest, d) // up to 1.1, all builds are one program

	s = store{}
	s.add("1", "")
	if choice := s.want(t, "", "", d); choice.Aside[0].Build != "earlier" {
		t.Errorf("got the programs %v", choice.Aside)
	}
	s.want(t, "1", "earlier", d)

	s = store{turns.Store{Turns: []turns.Turn{
		{Started: time.Unix(1, 0), Program: []string{a}, Builds: []string{a}},
		{Started: time.Unix(2, 0), Program: []string{b}, Builds: []string{b, a}},
	}}}
	s.add("1", a)
	s.add("2", b)
	s.want(t, "1 2", turnstest.Newest, d)
	s.add("3", a)
	s.want(t, "1 2", turnstest.Newest, d)
}

func TestTheNoticeNamesTheNewestProgramsAndARefusalNamesAll(t *testing.T) {
	var s store
	for i := range 7 {
		build := strings.Repeat(fmt.Sprint(i), 16)
		s.want(t, "", "", build)
		s.add(build, build)
	}
	text, remedy := s.want(t, "", "", a).Notice("out", "prune out")
	for _, want := range []string{"build 6666666666666666 (1.0 kB, started 2001-09-09 01:46 UTC)", "and 2 more", remedy.Text} {
		if !strings.Contains(text, want) || remedy.Detail != "--resume=6666666666666666" {
			t.Errorf("the notice lacks %q: %s", want, text)
		}
	}
	_, err := s.start(b, a)
	if unknown, ok := errors.AsType[*turns.UnknownBuildError](err); !ok || len(unknown.Programs) != 7 {
		t.Errorf("got %v", err)
	}
}

func TestAContinuationIsNamedAfterBothItsPrograms(t *testing.T) {
	for last, want := range map[string]string{
		a: "kept " + a + "; removed " + b + ", continuing " + a,
		b: "kept " + b + "; removed " + b + ", continuing " + a + "; removed " + a,
	} {
		var s store
		s.want(t, "", "", a)
		s.add("1", a)
		s.want(t, "1", turnstest.Newest, b)
		s.add("2", a, b)
		choice, _ := s.start("", last)
		s.add("3", last)
		p := s.prune(t)
		got := "kept " + p.Kept[0].Whose()
		for _, program := range p.Removed {
			got += "; removed " + program.Whose()
		}
		if got != want || len(p.Kept) != 1 {
			t.Errorf("after a start of %s, got %q of %+v, want %q", last, got, p, want)
		}
		text, _ := choice.Notice("out", "prune out")
		if strings.Contains(text, "with this program's continuation of it (1.0 kB)") != (last == b) {
			t.Errorf("the notice of %s is: %s", last, text)
		}
	}
}

func TestPruningListsAdoptedPrograms(t *testing.T) {
	var s store
	s.want(t, "", "", a)
	s.add("1", a)
	s.want(t, "1", turnstest.Newest, b)
	if p := s.prune(t); len(p.Kept) != 2 || p.Kept[0].Build != b || p.Kept[1].Build != a || p.Kept[1].Bytes != 1000 {
		t.Errorf("got %+v", p)
	}
}
