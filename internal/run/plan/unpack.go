package plan

import (
	"context"
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/simnode/simnode/internal/base/garbage"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// An Unpacker sets up packed scenarios whose large tables are in a store.
type Unpacker struct {
	Tables scenario.TableStore
	// Paging is nil unless the run pages in this process; see OpenPaging.
	Paging *paging.File
}

// Unpack sets up a packed scenario.
func (u Unpacker) Unpack(name string, bundle []byte, models []sim.Model, spec control.Spec) (*Plan, error) {
	return u.unpack(name, bundle, models, spec, nil, 0)
}

// UnpackOutline is Unpack for a process that does not run the whole scenario. The program of a
// large one is partial, and cannot run before Plan.SetUpShare.
func (u Unpacker) UnpackOutline(name string, bundle []byte, models []sim.Model, spec control.Spec) (*Plan, error) {
	return u.unpack(name, bundle, models, spec, Outline, 0)
}

// OutlineBytes is the size of all states up to which a second setup is not worth its time.
const OutlineBytes = 8 << 20

// Outline is a sim.Keep that keeps all states only if they are few.
func Outline(id sim.EntityID, size uintptr) bool { return uint64(id)*uint64(size) <= OutlineBytes }

// unpack sets up a bundle. entities is scenario.Options.Entities, or 0 if that is not known.
func (u Unpacker) unpack(
	name string, bundle []byte, models []sim.Model, spec control.Spec, keep sim.Keep, entities int,
) (*Plan, error) {
	options := overrides(models, spec)
	options.Keep, options.Entities = keep, entities
	// Without a number in the job, the limit is a node's own, which is not known here.
	options.Team.Workers = min(spec.Workers, limits.Processors())
	return u.unpackWith(name, bundle, spec, options)
}

func (u Unpacker) unpackWith(name string, bundle []byte, spec control.Spec, options scenario.Options) (*Plan, error) {
	options.Tables = u.Tables
	options.Paging = u.Paging
	s, err := scenario.LoadBundle(bundle, options)
	if err != nil {
		return nil, err
	}
	return newPlan(name, s, bundle, spec, options)
}

// SetUpShare replaces the plan's Program by one with the states that keep names. It fails if
// this setup differs from the outline's, since the nodes would not give the answer of one process.
func (p *Plan) SetUpShare(ctx context.Context, keep sim.Keep) error {
	first := p.Program.StatesDigest()
	if err := p.setUpAgain(ctx, p.Spec, keep); err != nil {
		return err
	}
	if p.Program.StatesDigest() != first {
		return fmt.Errorf("model %s: a second setup produced different states or initial events than the first: "+
			"setup must depend only on the parameters and the streams of its Builder; simnode check finds the difference", p.Model.Name)
	}
	return nil
}

// AnotherProgram sets a packed plan up again with the given states, and leaves the plan unchanged.
func (p *Plan) AnotherProgram(keep sim.Keep) (*sim.Program, error) {
	again, err := Unpacker{p.tables, p.paging}.unpack(p.Name, p.Bundle, []sim.Model{p.Model}, p.Spec, keep, 0)
	if err != nil {
		return nil, err
	}
	return again.Program, nil
}

// SetUpWhole replaces a partial Program by one with all states.
func (p *Plan) SetUpWhole(ctx context.Context) error {
	if !p.Program.IsPartial() {
		return nil
	}
	return p.setUpAgain(ctx, p.Spec, nil)
}

// setUpAgain replaces the plan's program, which can run only once. It frees the old program first,
// so that a large one does not take its memory twice.
func (p *Plan) setUpAgain(ctx context.Context, spec control.Spec, keep sim.Keep) error {
	const large, huge = 100_000, 1 << 20
	name := p.Name
	bundle := p.Bundle
	models := []sim.Model{p.Model}
	from := Unpacker{p.tables, p.paging}
	entities := len(p.Program.EntityKind)
	p.Program = nil
	if entities > huge && keep != nil {
		debug.FreeOSMemory() // the new lists of all entities may not fit where the old ones were
	} else if entities > large || garbage.IsHeapLarge() {
		runtime.GC()
	}
	again, err := interruptibly(ctx, name, func() (*Plan, error) {
		return from.unpack(name, bundle, models, spec, keep, entities)
	})
	if err == nil {
		p.Program = again.Program
	}
	return err
}

// CheckRoom returns an error if the plan is an outline of more than this process could run.
func (p *Plan) CheckRoom() error {
	if p.keep == nil {
		return nil
	}
	return footprint.Check(footprint.Rest(p.Program))
}
