package control

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/sim"
)

func TestGatesOfAllJobsAreBounded(t *testing.T) {
	s := &State{}
	for i, size := range []int{keptGates / 2, maxGates - keptGates - 300, keptGates / 2, 0} {
		g := gate.New([]gate.Terms{{Name: "p"}}, 0, nil)
		g.Size = size
		s.Jobs = append(s.Jobs, &Job{ID: fmt.Sprintf("job-%d", i+1), Phase: Initialising, Gate: g})
	}
	apply := func(c Command) (refusal string) {
		var a Answered
		c.Key = fmt.Sprint(s.Applied)
		s, a = s.Apply(c)
		return a.Error
	}
	send := func(n uint64) string {
		in := sim.Input{Participant: "p", Sequence: n, Name: strings.Repeat("x", 100)}
		return apply(Command{Take: &Take{"job-4", gate.Change{Participant: "p", Inputs: []sim.Input{in}, Next: n + 1}}})
	}
	if first, second := send(1), send(2); first != "" || !strings.Contains(second, "for all its jobs") {
		t.Fatalf("%q, %q", first, second)
	}
	before := s
	for _, job := range []string{"job-1", "job-2", "job-3", "job-4"} {
		if job == "job-4" && send(2) != "" {
			t.Error("ended jobs still take room")
		}
		apply(Command{Move: &Move{Job: job, To: Stopping}})
	}
	for i, kept := range []bool{false, false, true, true} {
		if (s.Jobs[i].Gate != nil) != kept || before.Jobs[i].Gate == nil {
			t.Errorf("job %d has gate %v, and had %v", i+1, s.Jobs[i].Gate, before.Jobs[i].Gate)
		}
	}
}

func TestJobStartsWithAnUploadedGate(t *testing.T) {
	terms := []gate.Terms{{Name: "p"}}
	want := gate.New(terms, 9, []sim.Input{{Time: 3, Participant: "p", Sequence: 4, Name: "x"}})
	packed, err := want.Pack()
	if err != nil {
		t.Fatal(err)
	}
	s := &State{}
	upload := func(data []byte) string {
		sum := sha256.Sum256(data)
		hash := hex.EncodeToString(sum[:])
		s, _ = s.Apply(Command{Key: hash, Upload: &Upload{Hash: hash, Size: len(data), Data: data}})
		return hash
	}
	scenario := upload([]byte("scenario"))
	for _, c := range []struct{ hash, refusal string }{{"absent", noBundle}, {upload(packed[:20]), "cannot be read"}, {upload(packed), ""}} {
		var a Answered
		s, a = s.Apply(Command{Key: "submit " + c.hash, Submit: &Submit{Bundle: scenario, Gate: c.hash, Spec: Spec{Participants: terms}}})
		if !strings.Contains(a.Error, c.refusal) || c.refusal == "" && (a.Error != "" || s.Bundle(c.hash) != nil) {
			t.Errorf("%+v, not %q", a, c.refusal)
		}
	}
	if len(s.Jobs) != 1 || !reflect.DeepEqual(s.Jobs[0].Gate, want) {
		t.Errorf("%+v", s.Jobs)
	}
}
