//go:build !nok8s

package k8scmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/outdir/asrun"
	"github.com/simnode/simnode/internal/run/attempts"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/run/spotcheck"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/internal/warning"
	"github.com/simnode/simnode/k8s/client"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/stored"
	"github.com/simnode/simnode/sweep"
	"github.com/simnode/simnode/usage"
)

// New pods compare their program with the client's themselves. This file compares the client with
// the programs that were there before it: that of a Job, and that of stored results.

// ownModel is a scenario as this program sets it up.
type ownModel struct {
	model sim.Model
	// describe returns this program's description for the pods. It can be called once.
	describe func(context.Context) *spotcheck.Client
	// repeat is Plan.CheckClient.
	repeat func(context.Context, *spotcheck.Client) error
	// alike lists the builds that --build has made of this program's source.
	alike []spotcheck.Build
}

func (e *env) modelOfRun(p *session.Plan) *ownModel {
	// A sample uses up the plan, and the user may edit the files while the job runs.
	unpacker := session.Unpacker{Tables: (*plan.Plan)(p).TableStore()}
	name, bundle := p.Name, p.Bundle
	spec := p.Spec
	return &ownModel{
		model: p.Model,
		describe: func(ctx context.Context) *spotcheck.Client {
			used := (*plan.Plan)(p)
			p = nil
			model := used.Model
			return spotcheck.NewClient(model, new(used.SampleForClient(ctx)))
		},
		repeat: func(ctx context.Context, other *spotcheck.Client) error {
			again, err := unpacker.UnpackOutline(name, bundle, e.Models, spec)
			if err != nil {
				return err
			}
			return again.CheckClient(ctx, other)
		},
	}
}

func modelOfSweep(s *sweep.Sweep) *ownModel {
	return &ownModel{
		model:    s.Template.Model,
		describe: func(ctx context.Context) *spotcheck.Client { return session.SweepSubmitter(ctx, s) },
		repeat: func(ctx context.Context, other *spotcheck.Client) error {
			return session.CheckSweepClient(ctx, s, other)
		},
	}
}

// modelOfResults returns the scenario in a directory of results, or nil if this program has no
// model of that name.
func (e *env) modelOfResults(name, shape, dir string) *ownModel {
	i := slices.IndexFunc(e.Models, func(m sim.Model) bool { return m.Name == name })
	if i < 0 {
		return nil
	}
	file := filepath.Join(dir, asrun.Scenario)
	repeat := func(ctx context.Context, other *spotcheck.Client) error {
		if shape == "sweep" {
			s, err := sweep.Load(ctx, sweep.Spec{Name: file}, e.Models)
			if err != nil {
				return err
			}
			return session.CheckSweepClient(ctx, s, other)
		}
		p, err := session.PackOutline(ctx, session.Options{File: file, Models: e.Models})
		if err != nil {
			return err
		}
		return p.CheckClient(ctx, other)
	}
	return &ownModel{model: e.Models[i], repeat: repeat}
}

// differenceFrom returns how the model differs from another program's, or nil if no difference
// shows. A correction of the model accounts for any difference, whichever program has it.
func (m *ownModel) differenceFrom(ctx context.Context, other *spotcheck.Client) *spotcheck.Difference {
	err := other.CheckVersion([]sim.Model{m.model})
	isComparable := other.NeedsRepeat(m.model) && other.Sample.Corrections == len(m.model.Corrections)
	if err == nil && isComparable && !slices.Contains(m.alike, *other.Build()) {
		err = m.repeat(ctx, other) // after any other error, the warning says that nothing was compared
	}
	d, _ := errors.AsType[*spotcheck.Difference](err)
	return d
}

// freshRemedy says how to get this program's results in place of another's.
func (m *ownModel) freshRemedy() string {
	const remedy = "add --fresh to delete its checkpoints and results and start over, " +
		"or choose another --name"
	if len(m.alike) > 0 {
		return remedy
	}
	return remedy + "; also add --build DIR, unless the --image has this program"
}

// checkStarter refuses a Job that a program with another model has started. words are those of
// Client.Scenario.
func (m *ownModel) checkStarter(ctx context.Context, job string, words []string) error {
	for _, word := range words {
		text, ok := strings.CutPrefix(word, spotcheck.Variable+"=")
		if !ok {
			continue
		}
		starter, err := session.DecodeSubmitter(strings.ReplaceAll(text, "$$", "$"))
		if starter == nil {
			return err
		}
		if d := m.differenceFrom(ctx, starter); d != nil {
			return usage.Errorf("%s. That job stays as it is: %s",
				d.Between("this program", "the one that has started job "+job), m.freshRemedy())
		}
	}
	return ctx.Err()
}

// resultsCheck compares this program with the one that has computed the results of a job.
type resultsCheck struct {
	job *client.Job
	// own is nil until the scenario is known.
	own *ownModel
	// author has an empty sample if the store or the image is of an earlier release.
	author spotcheck.Client
}

// visit returns the visit before a fetch, or nil. If the scenario is known, a difference ends the
// fetch before any file is replaced.
func (r *resultsCheck) visit(ctx context.Context) study.Visit {
	if r.job.State != client.Done { // only complete results say whose they are
		return nil
	}
	return func(ask study.Ask) error {
		if _, err := ask(&r.author.Sample, "author", r.job.Shape, r.job.Results); err != nil || r.own == nil {
			return err
		}
		if d := r.own.differenceFrom(ctx, &r.author); d != nil {
			return usage.Errorf("%s: %s", r.describe(d), r.own.freshRemedy())
		}
		return ctx.Err()
	}
}

func (r *resultsCheck) describe(d *spotcheck.Difference) string {
	return d.Between("this program", "the one that has computed the results")
}

// finishCheck completes the check once the results of a model are in dir, and adds that about
// builds to their warnings.
func (e *env) finishCheck(
	ctx context.Context, r *resultsCheck, model, dir string, warnings []string, add func(...string),
) error {
	if r.job.State != client.Done {
		return nil
	}
	if r.own == nil {
		if r.own = e.modelOfResults(model, r.job.Shape, dir); r.own == nil {
			return nil
		}
		if d := r.own.differenceFrom(ctx, &r.author); d != nil {
			return usage.Errorf("%s. %s has the files of that program. If this one is outdated, "+
				"rebuild it; to replace the results by this program's, use k8s run with --fresh, and with "+
				"--build DIR or a new --image", r.describe(d), dir)
		}
	}
	text := r.author.ResultsWarning(r.own.alike)
	isSaid := func(other string) bool { return strings.Contains(other, text) }
	if text != "" && !slices.ContainsFunc(warnings, isSaid) {
		add(warning.Mark(warning.OtherProgram, "", text))
	}
	return ctx.Err()
}

// programQuestions returns the commands of "k8s store" that are about programs.
func (e *env) programQuestions() []*cobra.Command {
	architecture := &cobra.Command{
		Use: "architecture", Short: "Print the architecture of this node in JSON", Args: command.NoArguments,
		RunE: e.WrapRun(func(*cobra.Command, []string) error { return e.PrintJSON(runtime.GOARCH) }),
	}
	author := &cobra.Command{
		Use: "author SHAPE WHERE", Short: "Describe the program of the results in WHERE in JSON",
		Args: cobra.ExactArgs(2),
		RunE: e.WrapRun(func(cmd *cobra.Command, args []string) error {
			read := authorOfRun
			if args[0] == "sweep" {
				read = authorOfSweep
			}
			sample, err := read(cmd.Context(), args[1])
			if err != nil {
				return fmt.Errorf("looking for the program of the results: %w", err)
			}
			return e.PrintJSON(sample)
		}),
	}
	return []*cobra.Command{architecture, author}
}

// authorOfRun returns the sample in the ending that ranks store with their checkpoints, or nil; see
// server/rank_store.go.
func authorOfRun(ctx context.Context, results string) (*spotcheck.Sample, error) {
	location := archive.Shown(results)
	checkpoints := strings.TrimSuffix(location, "results") + "checkpoints" + results[len(location):]
	a, err := archive.Open(ctx, checkpoints)
	if err != nil {
		return nil, err
	}
	defer a.Close()
	endings, err := a.List(ctx, "ranks/ended")
	if _, ok := endings["finished"]; !ok {
		return nil, err
	}
	var data bytes.Buffer
	if err := a.Get(ctx, "ranks/ended/finished", &data); err != nil {
		return nil, err
	}
	var ending struct {
		Sample *spotcheck.Sample `json:"sample"`
		// Author is set if the run has got new results since.
		Author *spotcheck.Sample `json:"author"`
	}
	err = stored.Unseal("simnode ending 1 ", data.Bytes(), &ending)
	return cmp.Or(ending.Author, ending.Sample), err
}

// authorOfSweep returns the sample of the part that has finished last, or nil. Earlier parts may
// belong to other sweeps, and the summary names the builds whose runs it has.
func authorOfSweep(ctx context.Context, results string) (*spotcheck.Sample, error) {
	history, err := attempts.Read(ctx, results)
	if err != nil {
		return nil, err
	}
	for _, r := range slices.Backward(history.Records) {
		s, _ := spotcheck.Decode[spotcheck.Sample](r.Program) // a damaged record tells nothing
		if s != nil && r.End != nil && r.End.Code == command.Done {
			return s, nil
		}
	}
	return nil, nil
}
