//go:build !nok8s

package k8scmd

import (
	"context"
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/k8s"
	"github.com/simnode/simnode/k8s/client"
	"github.com/simnode/simnode/scenario"
)

// startRelease starts the job of a release, or attaches to it or replaces it, as the order says. A
// bundle that is too large for a ConfigMap is uploaded to the store.
func (e *env) startRelease(
	ctx context.Context, c *client.Client, order *study.Order, r *k8sRelease, f *k8sFlags, say func(string),
) error {
	packed, args := c.Scenario(ctx, r.Name)
	upload, err := r.planUpload(releaseName(f.run.File), args)
	if err != nil {
		return err
	}
	if upload, err = e.addProgram(ctx, c, r, &f.build, upload, args); err != nil {
		return err
	}
	if err := e.completeOrder(ctx, c, order, f); err != nil {
		return err
	}
	r.Values["owner"] = string(order.User)
	r.Values["client"] = spotcheck.Encode(e.own.describe(ctx))
	objects, err := r.Objects()
	if err != nil {
		return err
	}
	order.Given = scenario.Identity{Bundle: r.packed, Options: scenario.Options{
		Models: e.Models, Seed: f.run.Seed, End: f.run.End, Set: f.run.Set, Tables: r.tables,
	}}
	var note string
	if order.AsBefore, note, err = r.objectsWith(packed, order.Given); err != nil {
		return err
	}
	if note != "" && !order.Fresh {
		say("warning: " + note)
	}
	outcome, err := c.CarryOut(ctx, order, objects, r.withFork(upload), k8s.Get(r.Values, "sweep.parallelism") != nil)
	if err != nil {
		return err
	}
	verb := map[client.Outcome]string{client.Created: "created", client.Attached: "attached to", client.Continued: "continuing"}[outcome]
	say(fmt.Sprintf("%s job %s in namespace %s", verb, r.Name, c.Namespace))
	if err := c.Remember(ctx, objects); err != nil && ctx.Err() == nil {
		say(fmt.Sprintf("warning: once the job is gone, k8s results may need --path and --image: %v", err))
	}
	return nil
}

// completeOrder fills in the user who gives an order, and the program with which it is given.
func (e *env) completeOrder(ctx context.Context, c *client.Client, order *study.Order, f *k8sFlags) (err error) {
	order.Resume = f.resume
	order.ResumeBuild = f.resumeBuild
	order.CheckResume = e.own.checkResume
	order.AllowLaterEnd = e.own.allowLaterEnd
	if spotcheck.NeedsRequest(e.own.model, spotcheck.Build{}) {
		order.Program = new(e.program())
	}
	order.User, err = c.User(ctx)
	return err
}

// objectsWith renders a release with the packed scenario of its existing job, since another program
// packs the same files into other bytes. It returns nil if there is none, or the files differ. note
// is that of scenario.Match.
func (r *k8sRelease) objectsWith(
	existing []byte, given scenario.Identity,
) (objects []map[string]any, note string, err error) {
	own := k8s.Get(r.Values, "scenario.packed")
	if existing == nil || own == nil {
		return nil, "", nil
	}
	// The overrides are arguments of the pods, which Client.CarryOut compares.
	was := scenario.Identity{Bundle: existing, Options: given.Options}
	note, differs := scenario.Match(was, given, scenario.SameText)
	if differs != nil {
		return nil, "", nil
	}
	k8s.Set(r.Values, "scenario.packed", base64.StdEncoding.EncodeToString(existing))
	defer k8s.Set(r.Values, "scenario.packed", own)
	objects, err = r.Objects()
	return objects, note, err
}

// sameCommand names the command that attaches to the job of an order, or continues it.
func sameCommand(order *study.Order) string {
	if order != nil && order.Fresh {
		return "the same command without --fresh (which would start over again)"
	}
	return "the same command"
}

// hintRestart says how to go on after a job has failed or was ended early. order is nil unless this
// command has started or attached to the job. The hint never names --fresh, which would delete the
// results of an earlier job.
func (e *env) hintRestart(order *study.Order, j *client.Job) {
	hint := "to continue from what is stored, repeat or correct the k8s run command"
	switch {
	case order == nil:
	case order.Fresh:
		hint += ", and omit --fresh"
	case order.Resume:
		hint += "; to compute anew without the work of another program, omit --resume"
	}
	e.Notify(hint)
	if order != nil && !order.Fresh && j.ExitCode != command.Interrupted {
		e.Notify("if an earlier job has finished at this path, fetch its results with: " + order.Command("results", j.Name))
	}
}

// uploadDir returns the directory for a packed scenario in the store. It depends on what the user
// wrote, so that a different scenario yields a different job. args are those of an existing job.
func uploadDir(packed []byte, args []string) (string, error) {
	written, err := scenario.Written(packed)
	dir := dirFor([]byte(written))
	command := strings.Join(args, " ")
	if err != nil || command == "" || strings.Contains(command, dir) {
		return dir, err
	}
	for form := range scenario.EarlierForms(packed) {
		if earlier := dirFor(form); strings.Contains(command, earlier) {
			return earlier, nil
		}
	}
	return dir, nil
}

func dirFor(content []byte) string { return "scenario-" + stored.Hash(content)[:10] + "/" }
