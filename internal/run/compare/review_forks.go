package compare

import (
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/reading/paramstruct"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// testForkTags finds the parameters with fork:"yes" that shape the beginning of a run, but whose
// change has no effect on a fork. The fork is taken just after the start, so that the change has
// the whole run in which to act. The tag may still be right, since the handlers may read the
// parameter only in other scenarios.
func (r *review) testForkTags() {
	variants := r.forkVariants()
	if len(variants) == 0 || r.original.Fork.Planner != nil || r.original.End <= 1 {
		return
	}
	original := r.original.Fork.Params
	was, err := r.beginningWith(original)
	if err != nil {
		return
	}
	image, err := r.earlyImage()
	if err != nil {
		return
	}
	var unchanged []uint64
	record := func(hash uint64) bool {
		unchanged = append(unchanged, hash)
		return true
	}
	if !r.fork(image, original, record) {
		return
	}
	for _, v := range variants {
		try(func() {
			now, err := r.beginningWith(v.params)
			if err != nil || (now.States == was.States && maps.Equal(now.Events, was.Events)) {
				return
			}
			stop := 0
			isSame := func(hash uint64) bool {
				stop++
				return hash == unchanged[stop-1]
			}
			if r.fork(image, v.params, isSame) {
				r.warn(warning.ForkInPart, v.name, `%s has the tag fork:"yes" and shapes the start of a `+
					"run, but a change of it has no effect on a fork of this scenario: apply it in "+
					"sim.OnFork, or remove the tag", v.name)
			}
		})
	}
}

// variant is a parameter struct in which one parameter or column has another value.
type variant struct {
	name   string
	params any
}

func (r *review) forkVariants() (variants []variant) {
	add := func(name string, p paramstruct.Param, change func(value reflect.Value)) {
		params := r.copyParams()
		change(params.FieldByIndex(p.Index))
		variants = append(variants, variant{"params." + name, params.Addr().Interface()})
	}
	for _, p := range r.params() {
		if p.Tag.Get("fork") == "yes" {
			add(p.Path, p, func(value reflect.Value) { vary(value, p.Tag) })
		}
		if p.Type.Kind() != reflect.Slice || p.Type.Elem().Kind() != reflect.Struct {
			continue
		}
		for column := range p.Type.Elem().Fields() {
			if column.Tag.Get("fork") != "yes" {
				continue
			}
			add(p.Path+"."+column.Tag.Get("col"), p, func(rows reflect.Value) {
				for _, row := range rows.Seq2() {
					vary(row.FieldByIndex(column.Index), column.Tag)
				}
			})
		}
	}
	return variants
}

// vary gives a value another one nearby. It keeps zeros and free texts, for which it knows none.
func vary(v reflect.Value, tag reflect.StructTag) {
	switch {
	case !v.CanSet():
	case v.CanFloat():
		v.SetFloat(v.Float() * 0.75)
	case v.CanInt() && v.Int() > 1:
		v.SetInt(v.Int() - max(v.Int()/4, 1))
	case v.CanUint() && v.Uint() > 1:
		v.SetUint(v.Uint() - max(v.Uint()/4, 1))
	case v.Kind() == reflect.Bool:
		v.SetBool(!v.Bool())
	case v.Kind() == reflect.String && tag.Get("enum") != "":
		words := strings.Split(tag.Get("enum"), ",")
		v.SetString(words[(slices.Index(words, v.String())+1)%len(words)])
	case paramstruct.IsList(v.Type()):
		for _, item := range v.Seq2() {
			vary(item, tag)
		}
	case v.Kind() == reflect.Struct:
		for column, cell := range v.Fields() {
			if column.Tag.Get("col") != "" {
				vary(cell, column.Tag)
			}
		}
	}
}

func (r *review) beginningWith(params any) (*node.Beginning, error) {
	p, err := r.original.Fork.SetUp(params)
	if err != nil {
		return nil, err
	}
	return node.BeginningOf(r.ctx, p)
}

// earlyImage returns a checkpoint of the scenario after the events of time 0.
func (r *review) earlyImage() (*node.Image, error) {
	p, err := r.original.Fork.SetUp(r.original.Fork.Params)
	if err != nil {
		return nil, err
	}
	s, err := r.runUntil(p, 1)
	if err != nil {
		return nil, err
	}
	return s.Image()
}

// fork continues an image with some parameters. At a few stops and for the results, it passes a
// hash of all that has happened to goOn. It reports whether it has got through.
func (r *review) fork(image *node.Image, params any, goOn func(hash uint64) bool) bool {
	hooks := r.original.Fork
	p, err := hooks.SetUp(params)
	if err != nil {
		return false
	}
	// The restore must not take the parameters for an edit of setup.
	*p.Declared().Origin = declared.Origin{
		Timetables: r.original.Declared().Timetables,
		SetUp:      func() (any, error) { return hooks.SetUp(hooks.Params) },
	}
	simulation, err := host.New(p)
	if err != nil {
		return false
	}
	seen := &hashingSink{next: simulation.Sink}
	simulation.Sink = seen
	simulation.Branch(image, p.Seed)
	s, err := simulation.InSteps(r.ctx)
	if err != nil {
		return false
	}
	end := r.original.End
	for _, stop := range []sim.Time{end / 256, end / 16, end} {
		if s.StepTo(r.ctx, stop, nil) != nil || seen.addImage(s) != nil || !goOn(seen.hash) {
			return false
		}
	}
	out, err := s.Finish()
	if err != nil {
		return false
	}
	results, _, err := summary.Results(simulation.Final(out))
	return err == nil && goOn(sim.DigestBytes(seen.hash, results))
}

// hashingSink hashes the observations that it passes on.
type hashingSink struct {
	next sim.Sink
	hash uint64
}

func (h *hashingSink) Observe(obs []sim.Observation) error {
	for _, o := range obs {
		h.hash = sim.DigestBytes(sim.Digest(h.hash, uint64(o.Series), math.Float64bits(o.Value)), o.Row)
	}
	return h.next.Observe(obs)
}

// addImage also hashes the states and the pending events.
func (h *hashingSink) addImage(s *host.Stepped) error {
	image, err := s.Image()
	if err != nil {
		return err
	}
	for _, chunk := range image.Regions[0] {
		h.hash = sim.DigestBytes(h.hash, chunk.Data)
	}
	return nil
}
