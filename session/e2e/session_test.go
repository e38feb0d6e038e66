// Package e2e tests whole runs through the API of session: in this process, on local nodes and on a
// standing cluster. As tests of session itself, they would have go test compile server and the
// commands a second time.
package e2e

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"sync/atomic"
	"testing"

	"go.uber.org/goleak"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cli/light"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server"
	"github.com/simnode/simnode/internal/testing/agenttest"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

func TestMain(m *testing.M) {
	session.Init()
	sweep.Init(models.All())
	if len(os.Args) > 1 && (os.Args[1] == "node" || os.Args[1] == "run") {
		light.Main(append(models.All(), hoppers(new(atomic.Int64)), bells(new(atomic.Int64)), agenttest.Model(),
			meadow(), slowPatrol())...)
	}
	tier.CollectLess()
	goleak.VerifyTestMain(tier.WithNodes{M: m})
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func standingCluster(t *testing.T) *api.Client {
	config, _, err := server.Settings{}.Config()
	check(t, err)
	config.Dir, config.Bind, config.API, config.Models = t.TempDir(), "127.0.0.1:0", "127.0.0.1:0", models.All()
	n, err := server.Start(t.Context(), config)
	check(t, err)
	t.Cleanup(func() { check(t, n.Close()) })
	c, err := api.NewClient(api.ClientOptions{Address: n.API()})
	check(t, err)
	t.Cleanup(c.Close)
	return c
}

// until follows a run until fits accepts its progress.
func until(t *testing.T, run session.Run, fits func(session.Progress) bool) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var last session.Progress
	_ = run.Follow(ctx, func(p session.Progress) {
		if last = p; fits(p) {
			cancel()
		}
	})
	if ctx.Err() == nil {
		t.Fatalf("the run has ended: %+v", last)
	}
}

// Every backend is steered in the same way, and gives the digest of an undisturbed run.
func TestSteeringChangesNoResult(t *testing.T) {
	base := session.Options{Models: models.All(), File: "../../scenarios/phold.yaml", Set: []string{"params.entities=30"}, End: "20 min", Regions: 4, Record: "off"}
	want, err := session.Start(t.Context(), base).Wait(t.Context())
	check(t, err)
	for name, nodes := range map[string]int{"engine": 0, "local nodes": 2, "standing cluster": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, o := t.Context(), base
			o.Pace, o.Nodes = "0.001", nodes
			var run session.Run
			if nodes == 1 {
				job, err := session.Submit(ctx, standingCluster(t), "", o)
				check(t, err)
				run = job
			} else {
				o.Data = t.TempDir()
				run = session.Start(ctx, o)
			}
			until(t, run, func(p session.Progress) bool { return p.Phase == control.Running })
			if run.SetPace(ctx, -1) == nil {
				t.Error("a negative pace was taken")
			}
			check(t, run.SetPace(ctx, 20))
			until(t, run, func(p session.Progress) bool { return p.Pace == 20 && p.Now > sim.Time(2*sim.Second) })
			check(t, run.Pause(ctx))
			check(t, run.SetPace(ctx, 0))
			until(t, run, func(p session.Progress) bool { return p.Phase == control.Paused })
			first, err := run.Save(ctx)
			check(t, err)
			second, err := run.Save(ctx)
			check(t, err)
			newest, err := run.Checkpoint(ctx)
			// A cut is at the next event, which may be some way off.
			if err != nil || second.Number <= first.Number || newest.Number != second.Number || second.At.Sub(first.At) > sim.Second || second.Entities != 30 {
				t.Errorf("while paused: checkpoints %+v, %+v and %+v (%v)", first, second, newest, err)
			}
			check(t, run.Continue(ctx))
			if got, err := run.Wait(ctx); err != nil || got.Digest != want.Digest {
				t.Errorf("%+v, %v", got, err)
			}
			if run.Pause(ctx) == nil {
				t.Error("it was paused after its end")
			}
		})
	}
}

// A run of moving entities is paused, paced, saved, stopped and resumed at random.
//
//simnode:race
func TestRandomSteeringOfTheEngine(t *testing.T) {
	tier.Full(t)
	ctx := t.Context()
	o := session.Options{Models: models.All(), File: "../../scenarios/crowd.yaml", Set: []string{"params.people=200"}, End: "2 min", Out: t.TempDir()}
	want, err := session.Start(ctx, o).Wait(ctx)
	check(t, err)
	seed := rand.Uint64()
	random := rand.New(rand.NewPCG(seed, 0))
	o.Data, o.Resume, o.Balance = t.TempDir(), true, "every=3s"
	for leg := 0; ; leg++ {
		o.Regions = 1 + random.IntN(6)
		run := session.Start(ctx, o)
		for i := 0; i < 30 && leg < 5; i++ {
			switch random.IntN(10) {
			case 0:
				_, err = run.Save(ctx)
			case 1, 2, 3:
				err = run.Pause(ctx)
			case 4, 5, 6:
				err = run.Continue(ctx)
			default:
				err = run.SetPace(ctx, []float64{0, 0.01, 10, 100}[random.IntN(4)])
			}
			if err != nil && !errors.Is(err, session.ErrEnded) {
				t.Errorf("seed %d: %v", seed, err)
			}
		}
		if leg < 5 {
			check(t, run.Stop(ctx))
		}
		got, err := run.Wait(ctx)
		if errors.As(err, new(*session.StoppedError)) {
			continue
		}
		if err != nil || got.Digest != want.Digest || !bytes.Equal(got.Results, want.Results) {
			t.Errorf("seed %d: %+v, %v", seed, got, err)
		}
		return
	}
}

func TestBadOptions(t *testing.T) {
	const file = "../../scenarios/phold.yaml"
	for _, o := range []session.Options{
		{}, {From: "a"}, {File: file, At: 3}, {File: file, Resume: true}, {File: file, Nodes: -1}, {File: file, Regions: -1},
		{File: file, Workers: -1}, {File: file, Record: "all"}, {File: file, Balance: "often"}, {File: file, Sync: "often"},
		{File: file, Checkpoints: saved.Policy{Keep: 2}}, {File: file, Data: t.TempDir(), Checkpoints: saved.Policy{Keep: -1}},
	} {
		o.Models, o.Out = models.All(), t.TempDir()
		run := session.Start(t.Context(), o)
		if _, err := run.Wait(t.Context()); !usage.Is(err) || !errors.Is(run.Pause(t.Context()), session.ErrEnded) {
			t.Errorf("%+v: %v", o, err)
		}
	}
}
