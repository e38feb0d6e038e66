package compare

import (
	"context"
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/reading/paramstruct"
	"github.com/simnode/simnode/sim"
)

// Review tests the promises of a model that equal runs cannot show to be broken, and returns a
// refusal for each that it breaks, among other warnings. agreed is what Runs has returned for the same setup.
//
// Some tests give the model values that it would never meet. So a test in which the model fails or
// panics has found nothing.
func Review(ctx context.Context, setup func() (*sim.Program, error), agreed Result) []string {
	p, err := setup()
	if err != nil {
		return nil
	}
	r := &review{ctx: ctx, setup: setup, digest: agreed.Digest, original: p}
	// The run with the scenario's own values is the last, for results that leave something behind.
	for _, test := range []func(){r.testWarner, r.testForkTags, r.testPeekEnd, r.testMembers, r.testReaders} {
		if ctx.Err() == nil {
			try(test)
		}
	}
	return r.warnings
}

type review struct {
	ctx   context.Context
	setup func() (*sim.Program, error)
	// digest is that of an undisturbed run.
	digest uint64
	// original never runs, so it keeps its parameters.
	original *sim.Program
	warnings []string
}

func try(test func()) {
	defer func() { _ = recover() }()
	test()
}

func (r *review) warn(code, subject, format string, args ...any) {
	if line := warning.Markf(code, subject, format, args...); !slices.Contains(r.warnings, line) {
		r.warnings = append(r.warnings, line)
	}
}

func (r *review) refuse(subject, format string, args ...any) {
	r.warn(warning.Refused, subject, format, args...)
}

// params lists the model's parameters.
func (r *review) params() []paramstruct.Param {
	list, _ := paramstruct.List(reflect.TypeOf(r.original.Fork.Params).Elem())
	return list
}

// copyParams returns a parameter struct that shares no slice with the scenario's.
func (r *review) copyParams() reflect.Value {
	original := reflect.ValueOf(r.original.Fork.Params).Elem()
	params := reflect.New(original.Type()).Elem()
	params.Set(original)
	for _, p := range r.params() {
		paramstruct.Unshare(params.FieldByIndex(p.Index))
	}
	return params
}

// runUntil runs a program up to a time without recording it.
func (r *review) runUntil(p *sim.Program, t sim.Time) (*host.Stepped, error) {
	s, err := host.Unrecorded(p, nil).InSteps(r.ctx)
	if err != nil {
		return nil, err
	}
	return s, s.StepTo(r.ctx, t, nil)
}

func (r *review) digestAt(p *sim.Program, t sim.Time) (uint64, error) {
	s, err := r.runUntil(p, t)
	if err != nil {
		return 0, err
	}
	return s.Digest()
}

// testPeekEnd tests that a later end changes nothing before the present one.
func (r *review) testPeekEnd() {
	o := r.original
	if o.DependsOnEnd() || o.End > sim.Never/2 {
		return
	}
	digestWith := func(end sim.Time) (uint64, error) {
		p, err := sim.NewProgram(o.Model, r.copyParams().Addr().Interface(), o.Space, o.Seed, end)
		if err != nil {
			return 0, err
		}
		return r.digestAt(p, o.End)
	}
	later, err := digestWith(2 * o.End)
	if err != nil || later == r.digest {
		return
	}
	// The scenario may hold more than parameters, such as inputs.
	if same, err := digestWith(o.End); err == nil && same != later {
		r.refuse("Builder.PeekEnd", "a later end changes what happens before "+
			"the present one, so a run that is continued to a later end would be wrong: call "+
			"Builder.End in setup, instead of Builder.PeekEnd")
	}
}

// testMembers tests that no handler reads a list of members which it has changed since.
func (r *review) testMembers() {
	if r.original.Limits.Lookahead > 0 || r.original.Declared().KeepMembers == nil {
		return
	}
	p, err := r.setup()
	if err != nil {
		return
	}
	*p.Declared().KeepMembers = true
	if digest, err := r.digestAt(p, sim.Never); err == nil && digest != r.digest {
		r.refuse("Group.Members", "a handler reads the list of Group.Members "+
			"after Leave or Remove has reordered it, and so meets a member twice: leave after the "+
			"loop, or copy the list with slices.Clone")
	}
}
