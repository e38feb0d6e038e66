package server

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// metronome ticks until its default end.
func metronome[P any](end sim.Duration, period func(*P) sim.Duration) []sim.Model {
	return []sim.Model{sim.Define(sim.Model{Name: "metronome"}, func(b *sim.Builder, p *P) error {
		b.SetEnd(sim.Time(end))
		kind := sim.DefineKind[int64](b, "metronome", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Interaction)
		sim.Handle(kind, tick, func(c *sim.Context, ticks *int64, _ sim.None) {
			*ticks++
			c.Again(period(p))
		})
		sim.OnStart(kind, func(c *sim.Context, _ *int64) { tick.ScheduleAt(c, 1, sim.None{}) })
		sim.Add(kind, sim.Vec{}, 0)
		return nil
	})}
}

func firstMetronome() []sim.Model {
	type params struct {
		Period sim.Duration `default:"10 ms"`
	}
	return metronome(sim.Minute, func(p *params) sim.Duration { return p.Period })
}

// editedMetronome has a new parameter, and other defaults for its period and its end.
func editedMetronome() []sim.Model {
	type params struct {
		Factor int64        `default:"1"`
		Period sim.Duration `default:"20 ms"`
	}
	return metronome(sim.Millisecond, func(p *params) sim.Duration { return p.Period.Mul(p.Factor) })
}

// wantFirstMetronome compares a summary with that of an undisturbed run of the first model.
func wantFirstMetronome(t *testing.T, path string, got *summary.Summary, err error) {
	t.Helper()
	o := session.Options{Models: firstMetronome(), File: path, Out: t.TempDir()}
	want, failed := session.Start(t.Context(), o).Wait(t.Context())
	if err != nil || failed != nil {
		t.Fatal(err, failed)
	}
	if got.Digest != want.Digest || !strings.Contains(strings.Join(got.Warnings, "\n"), `keeps "10 ms"`) {
		t.Errorf("got the digest %s with the warnings %q, want %s", got.Digest, got.Warnings, want.Digest)
	}
}

func TestRanksContinueAfterTheParametersOfTheirModelHaveChanged(t *testing.T) {
	tier.Full(t)
	r := newRanked(t)
	r.options.File = file(t, "model: metronome")
	r.options.Models = firstMetronome()
	r.start("a", 1)
	r.running("a")
	r.evict("a")
	r.options.Models = editedMetronome()
	r.options.Pace = ""
	for range 2 { // the second rank finds the run finished
		r.start("a", 1)
		got, err := r.wait("a")
		wantFirstMetronome(t, r.options.File, got, err)
	}
}

func TestAnArchiveWithoutACheckpointAcceptsItsRunFromAnEditedModel(t *testing.T) {
	o := session.Options{File: file(t, "model: metronome"), Out: t.TempDir(), Resume: true}
	o.Data = filepath.Join(t.TempDir(), "run")
	o.Checkpoints.Archive = t.TempDir()
	o.Models = firstMetronome()
	first, err := session.Pack(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	o.Models = editedMetronome()
	edited, err := unpackHere(first.Name, first.Bundle, o.Models, first.Spec)
	if err != nil {
		t.Fatal(err)
	}
	a, err := archive.Open(t.Context(), o.Checkpoints.Archive)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	for _, plan := range []*session.Plan{first, edited} { // as the members of a job do
		run := plan.Saved(saved.DefaultPolicy())
		if _, err := saved.NewCopier(t.Context(), a, &run, 1, saved.Recording{}); err != nil {
			t.Fatal(err)
		}
	}
	got, err := session.Start(t.Context(), o).Wait(t.Context())
	wantFirstMetronome(t, o.File, got, err)
}

func TestAJobKeyRecognisesItsScenarioFromAnotherProgram(t *testing.T) {
	t.Parallel()
	c := client(t, testNode(t, "a", nil))
	const text = "model: phold\nend: 1 s\nparams: {entities: 10}\n"
	bundle := packed(t, file(t, text))
	earlier := slices.Collect(scenario.EarlierForms(bundle))[0]
	for _, data := range [][]byte{earlier, bundle, bundle} {
		id, err := c.Submit(t.Context(), api.Submission{Bundle: data, Key: "k"})
		if err != nil || id != "job-1" {
			t.Fatalf("got %q, %v", id, err)
		}
		waitForEnd(t, c, id)
	}
	_, err := c.Submit(t.Context(), api.Submission{Bundle: bundle, Key: "k", Spec: control.Spec{Values: setting.Values{Seed: "2"}}})
	if err == nil || !strings.Contains(err.Error(), "seed was 1 and is now 2") {
		t.Errorf("another seed: %v", err)
	}
	other := packed(t, file(t, text+"seed: 2"))
	if _, err := c.Submit(t.Context(), api.Submission{Bundle: other, Key: "k"}); err == nil {
		t.Error("another scenario is accepted")
	}
	given, _ := readSubmitted(bundle, control.Spec{})
	if !given.wasSubmittedAs(&control.Job{Bundle: stored.Hash(earlier)}, "unknown") {
		t.Error("an ended job of an earlier release is not recognised")
	}
}
