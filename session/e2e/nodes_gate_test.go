package e2e

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

const pushEvery = 20 * sim.Millisecond

func pushedCarts(tb testing.TB, end string) session.Options {
	path := filepath.Join(tb.TempDir(), "carts.yaml")
	if err := os.WriteFile(path, []byte("model: cartpole\nend: "+end+"\nparams: {carts: 4}\n"), 0o666); err != nil {
		tb.Fatal(err)
	}
	return session.Options{Models: models.All(), File: path, Record: "off", Regions: 2, Participants: []participant.Terms{{Name: "pilot"}}}
}

// pushCarts takes steps from one number up to another, with an input in each, and returns their
// rows.
func pushCarts(ctx context.Context, p *participant.Client, from, to int) (rows []record.Rows, err error) {
	for i := from; i < to; i++ {
		p.Send(participant.Input{Entity: fmt.Sprintf("cart-%d", i%4+1), Name: "push", Values: map[string]any{"right": i/4%2 == 0}})
		step, err := p.AdvanceTo(ctx, sim.Time(pushEvery.Mul(int64(i+1))), nil)
		if err != nil || len(step.Refused) > 0 {
			return nil, fmt.Errorf("step %d: %+v, %w", i, step, err)
		}
		rows = append(rows, *step.Rows["balance"])
	}
	return rows, nil
}

func joinAsPilot(tb testing.TB, ctx context.Context, run session.Run) *participant.Client {
	tb.Helper()
	p, err := session.Join(ctx, run, "pilot")
	if err == nil {
		err = p.Subscribe("balance", 0)
	}
	if err != nil {
		tb.Fatal(err)
	}
	return p
}

// leave leaves a run at its end, and returns its digest.
func leave(t testing.TB, ctx context.Context, p *participant.Client, run session.Run) string {
	t.Helper()
	_, err := p.Leave(ctx)
	check(t, err)
	s, err := run.Wait(ctx)
	check(t, err)
	return s.Digest
}

// The run is killed after a checkpoint and further inputs. It is resumed, stopped, and resumed
// again.
func TestParticipantOutlastsAKilledRunOnNodes(t *testing.T) {
	tier.Full(t)
	if testing.Short() {
		t.Skip("starts processes")
	}
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	o := pushedCarts(t, "240 ms")
	run := session.Start(ctx, o)
	p := joinAsPilot(t, ctx, run)
	want, err := pushCarts(ctx, p, 0, 12)
	check(t, err)
	digest := leave(t, ctx, p, run)

	data := filepath.Join(t.TempDir(), "run")
	cmd := exec.CommandContext(ctx, os.Args[0], "run", o.File, "--nodes", "2", "--data", data, "--out", t.TempDir(), "--view=127.0.0.1:0", "--participant", "pilot,silence=none")
	stderr, err := cmd.StderrPipe()
	check(t, err)
	check(t, cmd.Start())
	address, said := "", ""
	for lines := bufio.NewScanner(stderr); address == "" && lines.Scan(); said += lines.Text() {
		address = regexp.MustCompile(`http://127\.0\.0\.1:\d+`).FindString(lines.Text())
	}
	if address == "" {
		t.Fatalf("no view: %s, %v", said, cmd.Wait())
	}
	c, err := api.NewClient(api.ClientOptions{Address: address})
	check(t, err)
	defer c.Close()
	job := session.Attach(c, "job-1")
	p = joinAsPilot(t, ctx, job)
	var got []record.Rows
	steps := func(to int) {
		t.Helper()
		rows, err := pushCarts(ctx, p, len(got), to)
		check(t, err)
		got = append(got, rows...)
	}
	steps(3)
	_, err = job.Save(ctx)
	check(t, err)
	steps(6)
	check(t, cmd.Process.Kill())
	_ = cmd.Wait() // it reports the signal

	resume := session.Options{Models: o.Models, Data: data, Nodes: 2}
	run = session.Start(ctx, resume)
	p.Run = run.(participant.Run)
	steps(9)
	until(t, run, func(p session.Progress) bool { return p.Reason == "waiting for participant pilot" })
	check(t, run.Stop(ctx))
	if _, err = run.Wait(ctx); !errors.As(err, new(*session.StoppedError)) || !strings.Contains(err.Error(), "stopped at 180") {
		t.Fatalf("stopped: %v", err)
	}
	run = session.Start(ctx, resume)
	p.Run = run.(participant.Run)
	steps(12)
	if again := leave(t, ctx, p, run); again != digest || fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("digest %s and rows\n%v, but in one process %s and\n%v", again, got, digest, want)
	}
}

func TestSilentParticipantStopsARunOnNodesAtItsStart(t *testing.T) {
	if testing.Short() {
		t.Skip("starts processes")
	}
	t.Parallel()
	o := pushedCarts(t, "240 ms")
	o.Nodes, o.Data, o.Participants[0].Silence = 1, filepath.Join(t.TempDir(), "run"), 50*time.Millisecond
	_, err := session.Start(t.Context(), o).Wait(t.Context())
	if !errors.As(err, new(*session.StoppedError)) || !strings.Contains(err.Error(), "stopped before the first event") {
		t.Errorf("%v", err)
	}
}

// The second run finds the results of the first in its output directory.
func TestInputsOfAParticipantOnNodesAreReplayedInPlace(t *testing.T) {
	if testing.Short() {
		t.Skip("starts processes")
	}
	t.Parallel()
	ctx, o := t.Context(), pushedCarts(t, "100 ms")
	o.Nodes, o.Record, o.Out = 1, "summary", t.TempDir()
	run := session.Start(ctx, o)
	p := joinAsPilot(t, ctx, run)
	_, err := pushCarts(ctx, p, 0, 5)
	check(t, err)
	want := leave(t, ctx, p, run)
	o.File, o.Participants = filepath.Join(o.Out, "as-run.yaml"), nil
	if s, err := session.Start(ctx, o).Wait(ctx); err != nil || s.Digest != want {
		t.Errorf("%+v, %v; the digest was %s", s, err, want)
	}
}

// BenchmarkStepOnNodes measures steps with one input and the rows of a table.
func BenchmarkStepOnNodes(b *testing.B) {
	o := pushedCarts(b, "1000 h")
	o.Nodes = 2
	run := session.Start(b.Context(), o)
	p := joinAsPilot(b, b.Context(), run)
	for i := 0; b.Loop(); i++ {
		if _, err := pushCarts(b.Context(), p, i, i+1); err != nil {
			b.Fatal(err)
		}
	}
	_ = run.Stop(b.Context()) // never fails
	if _, err := run.Wait(b.Context()); err != nil {
		b.Fatal(err)
	}
}
