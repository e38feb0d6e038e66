package client

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/usage"
)

// Pods adopt the stored work of another program only with --resume. Otherwise they compute anew,
// and keep that work aside. This file predicts their choice before they start, in order to tell the
// user, and to avoid replacing a job that is still running with another program's work.

// variableOf returns the value of a variable that the pods of a Job get, or "".
func variableOf(job *batchJob, name string) string {
	for _, v := range containerOf(job).Env {
		if v.Name == name {
			return strings.ReplaceAll(v.Value, "$$", "$")
		}
	}
	return ""
}

// starterOf returns the program that has started a Job.
func starterOf(job *batchJob) study.Program {
	builds := cmp.Or(variableOf(job, version.BuildsVariable), clientOf(job).Build)
	resume := lastOf(flagsOf(job)["resume"])
	return study.Program{Builds: strings.Split(builds, ","), Resumed: resume == "true" || turns.IsBuild(resume)}
}

// clientOf describes the client that has started a Job. It is zero for an earlier release.
func clientOf(job *batchJob) spotcheck.Sample {
	starter, _ := spotcheck.Decode[spotcheck.Client](variableOf(job, spotcheck.Variable))
	if starter == nil {
		return spotcheck.Sample{}
	}
	return starter.Sample
}

// storedWork describes what the store already holds at the place where a new Job would work.
type storedWork struct {
	// stored is nil if the place is empty, or if there was no need to look.
	stored *Stored
	// other is the program that has stored the work, if the new pods would use that work only with
	// --resume. Otherwise it is nil.
	other *study.Program
	// notice tells the user whose work the new pods will adopt, and whose they will leave aside.
	notice string
}

// checkStoredWork returns what the store holds at the place where the Job next would work. It
// refuses an order that would replace a running job of another program, take over the study of
// another owner, or mix a run with a sweep. old is the job that next would replace, or nil.
func (c *Client) checkStoredWork(
	ctx context.Context, order *study.Order, old *Job, next *batchJob,
) (found storedWork, err error) {
	p := place{job: next}
	isHere := old != nil && old.place.String() == p.String()
	if isHere && old.isRunning() { // its pods may leave no room for another in a quota
		isOthers := order.IsOther(starterOf(old.object))
		if isOthers && !order.Resume {
			return found, stillRunning(order, old)
		}
		if !isOthers && containerOf(old.object).Image == containerOf(next).Image {
			return found, nil
		}
	}
	if (isHere && order.Program == nil) || c.isEmpty(ctx, p) {
		return found, nil
	}
	err = c.withTransferPod(ctx, p, func(t transfer) (err error) {
		if found, err = t.findStoredWork(ctx, order, p); err != nil {
			return fmt.Errorf("looking for an earlier study at %s: %w", p, err)
		}
		if isHere {
			return t.checkRunningJob(ctx, order, old, found)
		}
		return nil
	})
	if err != nil || isHere || found.stored == nil {
		return found, err
	}
	if err := checkOwner(order, "the study at "+p.String(), found.stored.Owner); err != nil {
		return found, err
	}
	return found, checkShape(p, found.stored)
}

// findStoredWork describes the work at a place. The transfer pod has the image of the new Job, so
// it can tell which program the new pods will run.
func (t transfer) findStoredWork(ctx context.Context, order *study.Order, p place) (found storedWork, err error) {
	if err := t.ask(ctx, &found.stored, "show", p.where()); err != nil {
		return found, err
	}
	if order.Program == nil || found.stored == nil || found.stored.Program == nil {
		return found, nil
	}
	var ofPods study.Program
	if _, pinned := commandOf(p.job); len(pinned) > 0 {
		ofPods = *order.Program
	} else if err := t.ask(ctx, &ofPods, "program"); err != nil {
		return found, err
	}
	if by := found.stored.Program; !ofPods.Is(*by) || (by.Resumed && !order.Resume) {
		found.other = by
	}
	found.notice, err = t.predictAdoption(ctx, order, p, ofPods)
	return found, err
}

// predictAdoption works out whose work the pods of the program ofPods will adopt at a place, and
// returns the notice for the user. It refuses an order that names a build without work there.
func (t transfer) predictAdoption(ctx context.Context, order *study.Order, p place, ofPods study.Program) (string, error) {
	shape := p.job.Labels[componentLabel]
	var held turns.Store
	if err := t.ask(ctx, &held, "programs", shape, workOf(p, shape)); err != nil {
		return "", err
	}
	choice, err := turns.Choose(held, turns.Request{Program: ofPods.Builds, Resume: order.Resume, Build: order.ResumeBuild})
	if err != nil {
		return "", usage.Wrap(err)
	}
	notice, _ := choice.Notice(p.String(), order.Command("prune", p.job.Name))
	return notice, nil
}

// checkRunningJob refuses to replace a job of another program whose study is still running, unless
// the order asks to resume it and the spot check allows that.
func (t transfer) checkRunningJob(ctx context.Context, order *study.Order, old *Job, found storedWork) error {
	s := found.stored
	if s == nil || s.Program == nil {
		return nil
	}
	isBetweenPods := (old.State == Waiting || old.State == Queued) && s.isOf(old)
	isOthers := found.other != nil || order.IsOther(starterOf(old.object))
	switch {
	case !isOthers || !(old.isRunning() || isBetweenPods):
		return nil
	case !order.Resume:
		return stillRunning(order, old)
	}
	adopted := *s.Program
	if order.ResumeBuild != "" && !adopted.Has(order.ResumeBuild) {
		adopted = study.Program{Builds: []string{order.ResumeBuild}}
	}
	err := t.runVisit(ctx, func(ask study.Ask) error { return order.CheckResume(ctx, ask, old.Results, adopted) })
	if usage.Is(err) {
		return usage.Errorf("this program cannot continue job %s, which keeps running: %v\n%s",
			old.Name, err, remedyLines(order, old, ""))
	}
	return err
}

func (j *Job) isRunning() bool { return j.State == Running && j.object.DeletionTimestamp == nil }

func stillRunning(order *study.Order, old *Job) error {
	flag := "--resume"
	// The client of a job without --build may be another build than its pods.
	if builds := variableOf(old.object, version.BuildsVariable); builds != "" && !order.Program.Is(starterOf(old.object)) {
		flag += "=" + starterOf(old.object).Builds[0]
	}
	resume := "  to continue it with this program, repeat the command with " + flag + "\n"
	return usage.Errorf("job %s in namespace %s is still running with the work of another program, and stays as it is\n%s",
		old.Name, old.Namespace, remedyLines(order, old, resume))
}

// remedyLines lists what a user can do about a running job of another program.
func remedyLines(order *study.Order, old *Job, resume string) string {
	stop := []string{"stop", old.Name}
	if old.object.Labels[queueLabel] != "" {
		stop = append(stop, "--delete")
	}
	return "  to follow it: " + order.Command("results", old.Name, "--wait") + "\n" + resume +
		"  to compute anew and keep its work, first stop it: " + order.Command(stop...) + "\n" +
		"  to start over and delete its work, repeat the command with --fresh"
}
