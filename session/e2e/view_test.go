package e2e

import (
	"errors"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

func viewedOptions(t *testing.T) session.Options {
	v, err := session.OpenView(":0", nil)
	check(t, err)
	t.Cleanup(v.Close)
	return session.Options{Models: models.All(), File: "phold", End: "5s", Set: []string{"params.entities=50"}, Out: t.TempDir(), View: v}
}

//simnode:race
func TestViewLeadsARunWithoutPausingIt(t *testing.T) {
	ctx, o := t.Context(), viewedOptions(t)
	want, err := session.Start(ctx, o).Wait(ctx)
	check(t, err)
	o.Paused, o.Pace = true, "1e-6"
	run := session.Start(ctx, o)
	until(t, run, func(p session.Progress) bool { return p.Phase == control.Paused })
	c, err := api.NewClient(api.ClientOptions{Address: o.View.URL()})
	check(t, err)
	defer c.Close()
	if o.View.Idle() != session.Forever {
		t.Errorf("idle for %v before any call", o.View.Idle())
	}
	_, err = c.Control(ctx, "job-2", view.Command{Action: "break", Breakpoint: &view.Breakpoint{Time: "3s"}})
	check(t, err)
	check(t, run.Continue(ctx))
	for range 20 {
		if s, err := session.Attach(c, "job-2").Status(ctx); err != nil || s.Phase != control.Running {
			t.Fatalf("on the way to a breakpoint: %s, %v", s.Phase, err)
		}
		time.Sleep(time.Millisecond)
	}
	check(t, run.SetPace(ctx, 0))
	until(t, run, func(p session.Progress) bool { return p.Phase == control.Paused && p.Now == sim.Time(3*sim.Second) })
	check(t, run.Continue(ctx))
	got, err := run.Wait(ctx)
	check(t, err)
	if err := run.Pause(ctx); got.Digest != want.Digest || !errors.Is(err, session.ErrEnded) {
		t.Errorf("digest %s, not %s; a pause after the end: %v", got.Digest, want.Digest, err)
	}
}

// A view falls back to the start if a checkpoint cannot be read, so only this test shows that
// checkpoints are readable.
func TestReplaysStartAtStoredCheckpoints(t *testing.T) {
	ctx, o := t.Context(), viewedOptions(t)
	o.Data, o.Regions, o.Paused = filepath.Join(t.TempDir(), "data"), 4, true
	run := session.Start(ctx, o)
	until(t, run, func(p session.Progress) bool { return p.Phase == control.Paused })
	c, err := api.NewClient(api.ClientOptions{Address: o.View.Address})
	check(t, err)
	defer c.Close()
	_, err = c.Control(ctx, "job-1", view.Command{Action: "goto", To: "2s"})
	check(t, err)
	until(t, run, func(p session.Progress) bool { return p.Phase == control.Paused && p.Now > 0 })
	_, err = run.Save(ctx)
	check(t, errors.Join(err, run.Continue(ctx)))
	_, err = run.Wait(ctx)
	check(t, err)
	marks, err := api.ViewAnswer[view.Marks](c.View(ctx, "job-1", view.Call{Name: "marks"}))
	check(t, err)
	d, err := saved.Open(o.Data, false)
	check(t, err)
	origins, err := d.Origins()
	check(t, err)
	if len(origins) == 0 || len(marks.Checkpoints) != len(origins) {
		t.Fatalf("%d checkpoints, of which the view has %v", len(origins), marks.Checkpoints)
	}
	p, err := plan.Loader{Models: o.Models}.Load(ctx, d)
	check(t, err)
	check(t, origins[0].Read(ctx, func(regions *node.Restore, _ []byte) error {
		_, err := node.Run(ctx, p.Program, node.Options{Restore: regions})
		return err
	}))
}

// The page asks only once for each pause.
func TestTheFirstAnswerOfAPauseHasAllRows(t *testing.T) {
	for _, nodes := range []int{0, 2} {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			if nodes > 0 {
				tier.Full(t)
			}
			b := newBelfry(t)
			ctx, o := t.Context(), b.first
			o.View = viewedOptions(t).View
			o.Paused = true
			o.Nodes = nodes
			run := b.start(o)
			until(t, run, func(p session.Progress) bool { return p.Phase == control.Paused })
			c, err := api.NewClient(api.ClientOptions{Address: o.View.Address})
			check(t, err)
			defer c.Close()
			state, err := c.Control(ctx, "job-1", view.Command{Action: "goto", To: "3570s"})
			for err == nil && state.Phase != "paused" {
				state, err = api.ViewAnswer[view.State](c.View(ctx, "job-1", view.Call{Name: "state"}))
			}
			check(t, err)
			marks, err := api.ViewAnswer[view.Marks](c.View(ctx, "job-1", view.Call{Name: "marks"}))
			check(t, err)
			if got := marks.Tables[0].Count; got != 4*59 {
				t.Errorf("%d rows of four bells in 59 minutes", got)
			}
			check(t, run.Continue(ctx))
			_, err = run.Wait(ctx)
			check(t, err)
		})
	}
}
