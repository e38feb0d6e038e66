package client

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/saved/tablestore"
)

// editedStudy returns a server whose study town has had four programs. Its Job runs the third, and
// another study uses the second.
func editedStudy(t *testing.T) (*server, []tablestore.SharedFile) {
	s := newServer(t)
	var programs []tablestore.SharedFile
	for _, content := range []string{"1", "22", "333", "4444"} {
		programs = append(programs, programFile([]byte(content)))
		s.share("town", programs[len(programs)-1])
	}
	s.share("other", programs[1])
	s.start(Created, "program.name=town", "program.sha256.amd64="+programs[2].SHA256)
	s.end(conditionComplete, "")
	return s, programs
}

func TestPruningRemovesTheExecutablesThatNothingRuns(t *testing.T) {
	s, programs := editedStudy(t)
	j, err := s.Status(t.Context(), "town")
	must(t, err)
	for _, onlyShow := range []bool{true, false} {
		p, err := s.Prune(t.Context(), j, nil, onlyShow)
		if err != nil || p.Programs != (tablestore.Amount{Files: 1, Bytes: 1}) {
			t.Errorf("got %+v, %v", p, err)
		}
		held, err := tablestore.Held(t.Context(), filepath.Join(s.store, "town"))
		if want := map[bool]int64{true: 10, false: 7}[onlyShow]; err != nil || held.Programs.Bytes != want {
			t.Errorf("the study holds %+v (%v), want %d bytes", held, err, want)
		}
	}
	must(t, s.find("other", programs[1]))
	if left := tree(filepath.Join(s.store, ".shared", filesDir)); len(left) != 3 {
		t.Errorf("the store keeps %q", left)
	}
}

func TestAnImageWithAnEarlierRuleDoesNotPrune(t *testing.T) {
	s, _ := editedStudy(t)
	s.locked(func() { s.earlier = true })
	j, err := s.Status(t.Context(), "town")
	must(t, err)
	_, err = s.Prune(t.Context(), j, nil, false)
	wantRefusal(t, err, "an image of this version")
}

func TestADryRunOfDeletingMeasuresTheExecutables(t *testing.T) {
	s, _ := editedStudy(t)
	for _, onlyShow := range []bool{true, false} {
		if got := s.erase("town", onlyShow).Programs; got != (tablestore.Amount{Files: 3, Bytes: 8}) {
			t.Errorf("got %+v", got)
		}
	}
	if left := tree(filepath.Join(s.store, ".shared", filesDir)); len(left) != 1 {
		t.Errorf("the store keeps %q", left)
	}
}

func TestAChangedProgramIsNamedAsResumeTakesIt(t *testing.T) {
	s := newServer(t)
	jobOf := func(digit string) *batchJob {
		r, err := newRelease(s.release("program.name=town", "program.sha256.amd64="+strings.Repeat("e"+digit, 32),
			"program.builds="+strings.Repeat(digit, 16)))
		must(t, err)
		return r.job
	}
	got := strings.Join(changedSettings(jobOf("a"), jobOf("b")), "; ")
	if want := "the program was build aaaaaaaaaaaaaaaa and is now build bbbbbbbbbbbbbbbb"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
