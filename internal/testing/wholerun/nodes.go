package wholerun

import (
	"context"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/sizing/forecast"
	"github.com/simnode/simnode/internal/testing/harness"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// job is a harness.Scenario whose members do what those of run --nodes do.
type job struct {
	models []sim.Model
	costs  *handlerCosts
	// packed is the plan of the process that starts the nodes, and shared names the files that this
	// process leaves for them.
	packed *plan.Plan
	shared plan.Member
	spec   control.Spec
	// dir is the output directory.
	dir string

	// mu lets the members set up one after another, so that the processor time measured during a
	// setup belongs to that member alone.
	mu     sync.Mutex
	setups time.Duration

	// The remaining fields are the recorder's.
	plan       *plan.Plan
	simulation *host.Simulation
	merger     *node.Merger
	team       parallel.Team
}

// runOnNodes runs a scenario on the virtual clock, and also returns its output directory.
func runOnNodes(t *testing.T, request plan.Request, l forecast.Layout, handlers *handlerCosts) (m Measured, dir string) {
	runtime.GC()
	request.Spec.Nodes = l.Nodes
	request.Spec.Workers = l.Workers
	j := &job{models: request.Models, costs: handlers, dir: t.TempDir()}
	timer := &parallel.Timer{Of: cputime.Of}
	request.Team = &parallel.Team{Workers: l.Workers, Timer: timer}
	var err error
	mark := cputime.Now()
	took := timer.Time(func() { err = j.pack(t.Context(), request, l.Regions, t.TempDir()) })
	if err != nil {
		t.Fatal(err)
	}
	packing := cputime.Used(mark) - took.Tasks + took.Wait

	r := harness.Run(t, harness.Job{Nodes: l.Nodes, Workers: l.Workers, Costs: harness.OfScenarios(), Scenario: j})
	setup := j.setups / time.Duration(max(len(r.Members), 1))
	taken := Times{Packing: packing, Setup: setup, Events: r.Elapsed, Results: r.Ending}
	return Measured{Layout: l, Taken: taken, Result: r}, j.dir
}

// pack does the work of the process that starts the nodes, and leaves its files in dir.
func (j *job) pack(ctx context.Context, request plan.Request, regions int, dir string) (err error) {
	if j.packed, err = request.Pack(ctx, plan.Outline); err != nil {
		return err
	}
	p := j.packed
	j.spec = p.Spec
	j.spec.Rules = p.Program.Rules
	j.spec.Regions = regions
	if p.Program.IsPartial() && p.WriteRegions(ctx, dir, j.spec.Regions, *request.Team) == nil {
		j.shared.RegionsIn = dir
	}
	if p.WriteParsed(dir) {
		j.shared.ParsedIn = dir
	}
	p.FreeProgram()
	return nil
}

// Spec implements harness.Scenario.
func (j *job) Spec() control.Spec { return j.spec }

// NewPart implements harness.Scenario.
func (j *job) NewPart(started *control.Job, o node.PartOptions, pay harness.Pay) (part *node.Part, err error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	mark := cputime.Now()
	took := o.Timer.Time(func() { part, err = j.setUp(started, o, pay) })
	j.setups += cputime.Used(mark) - took.Tasks + took.Wait
	return part, err
}

func (j *job) setUp(started *control.Job, o node.PartOptions, pay harness.Pay) (*node.Part, error) {
	ctx := context.Background()
	member := j.shared
	member.Job, member.Index = started, o.Me
	member.Team = parallel.Team{Workers: o.Workers, Timer: o.Timer}
	p, err := plan.Unpacker{Tables: j.packed.TableStore()}.UnpackFor(member, j.packed.Bundle, j.models)
	if err != nil {
		return nil, err
	}
	if err := p.SetUpMember(ctx, started, &o); err != nil {
		return nil, err
	}
	o.Observe, o.Trace = p.IsObserved(), p.Traces()
	o.Places, o.Bins = p.Places(), p.Bins()
	o.Checkpoints = true
	if err := j.setUpRecording(p, started, &o); err != nil {
		return nil, err
	}
	j.costs.charge(p.Program, pay)
	return node.NewPart(ctx, p.Program, o)
}

// setUpRecording gives a member its adder, and opens the recording if the member is the recorder.
func (j *job) setUpRecording(p *plan.Plan, started *control.Job, o *node.PartOptions) error {
	options := recordOptions(p, "")
	options.Resumable = true
	adder, err := record.NewAdder(p.Program, options, len(started.Members))
	if err != nil {
		return err
	}
	if adder != nil {
		o.Adder = adder
	}
	if o.Me != started.Recorder {
		if p.Program.Tracks != nil {
			p.Program.Tracks.Added = nil
		}
		return nil
	}
	options.Dir = j.dir
	if j.simulation, err = p.Open(options, saved.Recording{}); err != nil {
		return err
	}
	recorder := j.simulation.Recorder
	if adder != nil {
		adder.CountRecorded(recorder)
	}
	j.plan = p
	j.merger = node.NewMerger(p.Program, len(started.Members), recorder)
	j.team = parallel.Team{Workers: o.Workers, Timer: o.Timer}
	j.merger.SetTeam(j.team)
	recorder.SetTeam(j.team)
	return nil
}

// Program implements harness.Scenario.
func (j *job) Program() *sim.Program { return j.plan.Program }

// Record implements harness.Scenario.
func (j *job) Record(frames []node.ObservationFrame, floor sim.Time, counts []uint64) error {
	if err := j.merger.TakeAll(frames); err != nil {
		return err
	}
	return j.merger.Floor(floor, counts)
}

// Conclude implements harness.Scenario.
func (j *job) Conclude(out *node.Outcome) error {
	return conclude(j.plan, j.simulation, out, j.dir, j.spec.Regions, j.team)
}
