//go:build !nok8s

package k8scmd

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/outdir/asrun"
	"github.com/simnode/simnode/internal/run/attempts"
	"github.com/simnode/simnode/internal/run/spotcheck"
	"github.com/simnode/simnode/k8s/client"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/stored"
	"github.com/simnode/simnode/usage"
)

// shop returns a program whose model has one result, and a directory with its scenario.
func shop(t *testing.T, version, result int) (e *env, dir string) {
	setUp := func(b *sim.Builder, _ *struct{}) error {
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		tills := sim.DefineKind[int64](b, "till", "")
		sale := sim.DefineEvent[sim.None](b, "sale", sim.Planned)
		sim.Handle(tills, sale, func(_ *sim.Context, sales *int64, _ sim.None) { *sales++ })
		sale.Init(b, sim.Add(tills, sim.Vec{}, 0), 0, sim.None{})
		b.Results(func(*sim.Final) (map[string]any, error) { return map[string]any{"n": result}, nil })
		return nil
	}
	e = &env{Env: &command.Env{Models: []sim.Model{sim.Define(sim.Model{Name: "shop", Version: version}, setUp)}}}
	dir = t.TempDir()
	file := filepath.Join(dir, asrun.Scenario)
	if err := os.WriteFile(file, []byte("model: shop\nend: 10 s\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	p, err := session.PackOutline(t.Context(), session.Options{File: file, Models: e.Models})
	if err != nil {
		t.Fatal(err)
	}
	e.own = e.modelOfRun(p)
	return e, dir
}

// otherBuild describes a shop in another executable.
func otherBuild(t *testing.T, version, result int) *spotcheck.Client {
	e, _ := shop(t, version, result)
	c := e.own.describe(t.Context())
	c.Sample.Build = "0123"
	c.Sample.Commit = ""
	return c
}

// visit does what Client.Fetch does first, at results by the given program.
func visit(ctx context.Context, check *resultsCheck, author *spotcheck.Sample) error {
	return check.visit(ctx)(func(answer any, _ ...string) (bool, error) {
		return true, json.Unmarshal([]byte(spotcheck.Encode(author)), answer)
	})
}

func TestAnotherModelIsRefusedOnAttachAndOnFetch(t *testing.T) {
	ctx := t.Context()
	e, dir := shop(t, 1, 7)
	job := &client.Job{Shape: "run", State: client.Done}
	for want, other := range map[string]*spotcheck.Client{
		"":                      otherBuild(t, 1, 7),
		"gives other results":   otherBuild(t, 1, 8),
		"but version 2 in the ": otherBuild(t, 2, 7),
	} {
		check := func(when string, err error) {
			t.Helper()
			isRight := err == nil
			if want != "" {
				isRight = usage.Is(err) && strings.Contains(err.Error(), want) && strings.Contains(err.Error(), "--fresh")
			}
			if !isRight {
				t.Errorf("%s: got %v, want %q", when, err, want)
			}
		}
		words := []string{"node", spotcheck.Variable + "=" + spotcheck.Encode(other)}
		check("attach", e.own.checkStarter(ctx, "day", words))
		check("k8s run", visit(ctx, &resultsCheck{job: job, own: e.own}, &other.Sample))

		// k8s results knows the scenario only once it has the files.
		results := &resultsCheck{job: job}
		if err := visit(ctx, results, &other.Sample); err != nil {
			t.Fatal(err)
		}
		check("k8s results", e.finishCheck(ctx, results, "shop", dir, nil, func(...string) {}))
	}
}

func TestTheAuthorOfNewResultsIsTheProgramThatComputedThem(t *testing.T) {
	place := t.TempDir()
	file := filepath.Join(place, "checkpoints", "ranks", "ended", "finished")
	data, err := stored.Seal("simnode ending 1 ", map[string]spotcheck.Sample{
		"sample": {Build: "events"}, "author": {Build: "results"},
	})
	if err := errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, data, 0o600)); err != nil {
		t.Fatal(err)
	}
	if s, err := authorOfRun(t.Context(), filepath.Join(place, "results")); s == nil || s.Build != "results" {
		t.Errorf("got %+v, %v", s, err)
	}
}

func TestTheProgramsOfEarlierSweepsAreNoAuthors(t *testing.T) {
	results := t.TempDir()
	for _, build := range []string{"earlier", "last"} {
		o := attempts.Options{Where: results, Name: "part-0", Progress: attempts.SweepProgress}
		a, err := attempts.Begin(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		a.SetProgram(spotcheck.Encode(&spotcheck.Sample{Build: build}))
		a.End(command.Done, "done")
	}
	if s, err := authorOfSweep(t.Context(), results); s == nil || s.Build != "last" || len(s.Others) > 0 {
		t.Errorf("got %+v, %v", s, err)
	}
}
