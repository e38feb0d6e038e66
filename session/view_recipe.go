package session

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// recipe is what a View knows of how a run was made.
type recipe struct {
	parameters []scenario.Parameter
	// fixed says why the run cannot be run again, or is empty.
	fixed string
	// origin is the job from which this one was run again, or empty.
	origin string

	file   string
	spec   control.Spec
	model  sim.Model
	bundle []byte
	tables scenario.TableStore
	// paging is nil unless the run pages in this process.
	paging *paging.File
}

func recipeOf(p *plan.Plan) recipe {
	r := recipe{parameters: p.Parameters(), file: p.Name, spec: p.Spec, model: p.Model,
		bundle: p.Bundle, tables: p.TableStore(), paging: p.Paging()}
	switch {
	case len(p.Spec.Participants) > 0:
		r.fixed = "it has live participants or feeds, which would not take part; " +
			"to replay their inputs, pass its output directory to the run command, with --set"
	case p.Bundle == nil:
		r.fixed = "its input files are too large to be kept in memory; use the run command with --set"
	}
	return r
}

// override adds an override in place of those that it makes void.
func (r *recipe) override(path, value string) {
	switch path { // these flags would win over it
	case "seed":
		r.spec.Seed = ""
	case "end":
		r.spec.End = ""
	}
	void := func(set string) bool {
		rest, ok := strings.CutPrefix(set, path)
		return ok && strings.IndexAny(rest, "=.[") == 0
	}
	r.spec.Set = append(slices.DeleteFunc(slices.Clone(r.spec.Set), void), path+"="+value)
}

// plan sets the run up with a client's overrides, unpaced and without output. It loads from the
// bundle, so that no value can open a file that the first run did not read.
func (r recipe) plan(set []string) (*plan.Plan, error) {
	for _, s := range set {
		path, value, ok := strings.Cut(s, "=")
		i := slices.IndexFunc(r.parameters, func(p scenario.Parameter) bool { return p.Path == path })
		switch {
		case !ok || i < 0:
			return nil, api.Errorf(api.Invalid, "%.80q: the view accepts seed=VALUE, end=VALUE and "+
				"params.NAME=VALUE for a parameter of the run; change anything else with run --set", s)
		case r.parameters[i].File:
			return nil, api.Errorf(api.Invalid, "%s refers to a file, which the view does not open: "+
				"change it with run --set", path)
		}
		r.override(path, value)
	}
	r.spec.Nodes, r.spec.Pace = 0, scenario.NoPace
	file, err := r.paging.Another()
	if err != nil {
		return nil, api.Errorf(api.Invalid, "%v", err)
	}
	from := plan.Unpacker{Tables: r.tables, Paging: file}
	return inMemory(from.UnpackOutline(r.file, r.bundle, []sim.Model{r.model}, r.spec))
}

// inMemory completes the setup of an outline, for a run without output.
func inMemory(p *plan.Plan, err error) (*plan.Plan, error) {
	if err == nil {
		err = cmp.Or(p.Check(), p.CheckRoom())
	}
	if err == nil {
		// A setup that was abandoned would go on, and hold memory beyond the view's limit.
		err = p.SetUpWhole(context.Background())
	}
	if err != nil {
		return nil, api.Errorf(api.Invalid, "%v", err)
	}
	p.Level, p.Program.Tracks = record.Off, nil
	return p, nil
}

// describe answers api.ParametersCall for a job.
func (r recipe) describe(program, job string) ([]byte, error) {
	a := api.Parameters{Parameters: r.parameters, Fixed: r.fixed, Origin: r.origin}
	if r.fixed == "" {
		a.Command = r.command(program, job)
	}
	return json.Marshal(a)
}

func (r recipe) command(program, job string) string {
	words := []string{usage.Quote(cmp.Or(program, "simnode")), "run", usage.Quote(r.file)}
	add := func(flag string, values ...string) {
		for _, value := range values {
			if value != "" {
				words = append(words, flag, usage.Quote(value))
			}
		}
	}
	add("--seed", r.spec.Seed)
	add("--end", r.spec.End)
	add("--set", r.spec.Set...)
	if r.origin != "" { // the default would replace the files of the first run
		add("--out", "out/"+ScenarioName(r.file)+"-"+job)
	}
	return strings.Join(words, " ")
}
