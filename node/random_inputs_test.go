package node_test

import (
	"cmp"
	"context"
	"runtime"
	"slices"
	"sync"
	"testing"

	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/sim"
)

// TestRandomModelsEqualReferenceWithInputs does the same with inputs and agents. In one process the
// inputs come while the run goes on.
//
//simnode:race
func TestRandomModelsEqualReferenceWithInputs(t *testing.T) {
	compareSeeds(t, 150, func(seed uint64) *recipe { return drawInputRecipe(t, seed) })
}

// The payloads of inputs: one that fits into an event, a large one, and one of variable size.
type (
	nudge struct {
		Flag  bool // padding after it
		About sim.EntityID
	}
	order struct {
		At, Towards sim.Vec
		Count       uint8
	}
	remark struct{ Text string }
	sense  struct {
		Kin  int32
		Flag bool
	}
)

// outsideEvents holds what a model with inputs declares.
type outsideEvents struct {
	nudge  sim.Event[nudge]
	order  sim.Event[order]
	remark sim.Event[remark]
	listed sim.Event[[]sim.InputValue]
	agent  sim.Agent[sense]
}

func (o *outsideEvents) declare(b *sim.Builder) {
	o.nudge, o.order = sim.DefineInput[nudge](b, "nudge", ""), sim.DefineInput[order](b, "order", "")
	o.remark = sim.DefineInput[remark](b, "remark", "")
	o.listed = sim.DefineInputOf(b, "listed", "", []sim.InputField{{Name: "x", Type: sim.NumberInput}})
	o.agent = sim.DefineAgent[sense](b, "agent", "", o.nudge)
}

func handleInputs[S any](o *outsideEvents, k sim.Kind[S], e edition, as func(*sim.Context, *S) agent) {
	act := func(c *sim.Context, s *S, hash uint64) {
		a := as(c, s)
		if a.fold(hash ^ uint64(c.Source())); a.r.Bernoulli(0.5) {
			a.do(action(a.r.Pick(a.habits.Weights)))
		}
		o.agent.Ask(c, sense{a.Kin, a.Flag}, float64(a.Hash%100))
	}
	sim.Handle(k, o.nudge, func(c *sim.Context, s *S, p nudge) { act(c, s, uint64(p.About)) })
	sim.Handle(k, o.order, func(c *sim.Context, s *S, p order) { act(c, s, uint64(p.Towards.Z)+uint64(p.Count)) })
	sim.Handle(k, o.listed, func(c *sim.Context, s *S, p []sim.InputValue) { act(c, s, uint64(p[0].Number)) })
	if e > 0 || k.Number()%2 == 0 {
		sim.Handle(k, o.remark, func(c *sim.Context, s *S, p remark) { act(c, s, sim.DigestBytes(0, []byte(p.Text))) })
	}
}

// drawInputRecipe gives a model of any sort inputs for entities that it has at some time, many of
// them at the times of their births and of other events.
func drawInputRecipe(t testing.TB, seed uint64) *recipe {
	r := new(sim.NewRand(seed, 55))
	return addInputs(t, oneOf(r, drawRecipe, drawRecipe, drawLayeredRecipe, drawReachRecipe)(seed), r)
}

func addInputs(t testing.TB, p *recipe, r *sim.Rand) *recipe {
	p.Inputs = []sim.Input{}
	trial := runReference(p.program(t))
	for i := range 1 + r.IntN(oneOf[int64](r, 5, 100)) {
		to := oneOf(r, trial.births...)
		in := sim.Input{Entity: to.id, Participant: oneOf(r, "b", "a", "ab"), Sequence: uint64(1000 - i)}
		in.Time = oneOf(r, 0, max(to.born, 0), to.born+1, p.End-1, p.End, sim.Time(r.IntN(int64(p.End))),
			sim.Time(p.Step)*sim.Time(r.IntN(int64(p.End)/int64(p.Step)+1)), to.born.Add(1+r.ExpDuration(p.Step)))
		switch in.Name = oneOf(r, "nudge", "order", "remark", "listed"); in.Name {
		case "nudge":
			in.Values = []sim.InputValue{{Whole: 1}, {Whole: i}}
		case "order":
			in.Values = append(slices.Repeat([]sim.InputValue{{Number: float64(i)}}, 6), sim.InputValue{Whole: 3})
		case "remark":
			in.Values = []sim.InputValue{{Text: "text"[:i%5]}}
		default:
			in.Values = []sim.InputValue{{Number: float64(i)}}
		}
		if first := in; r.Bernoulli(0.25) {
			journal.SetRows(&in, len(first.Values), func(yield func(sim.EntityID, []sim.InputValue) bool) {
				for id := first.Entity; r.Bernoulli(0.8) && yield(id, first.Values); {
					id = oneOf(r, trial.births...).id
				}
			})
		}
		p.Inputs = append(p.Inputs, in)
	}
	return p
}

// rowsOf replaces each block by the inputs that it stands for.
func rowsOf(inputs []sim.Input) (rows []sim.Input) {
	for _, in := range inputs {
		for row := range journal.Rows(&in) {
			rows = append(rows, *row)
			rows[len(rows)-1].Values = slices.Clone(row.Values)
		}
	}
	return rows
}

// queueInputs queues all inputs at the start. Whether one has a receiver is decided at its time.
func (r *reference) queueInputs() {
	inputs := r.prog.Journal.All()
	slices.Reverse(inputs)
	slices.SortFunc(inputs, func(a, b sim.Input) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Participant, b.Participant), cmp.Compare(a.Sequence, b.Sequence))
	})
	inputs = rowsOf(inputs)
	for i := range inputs {
		in := &inputs[i]
		if journal.IsStretch(in) {
			r.markStretch(in.Time)
			r.stretches = append(r.stretches, *in)
			continue
		}
		ev := refEvent{to: in.Entity}
		rank := i - slices.IndexFunc(inputs, func(o sim.Input) bool { return o.Time == in.Time })
		for kind := uint16(0); int(kind) < len(r.prog.Kinds) && !r.prog.InputEvent(&ev.Message, r, kind, in, rank); kind++ {
		}
		if ev.Key == 0 { // no kind takes it
			ev = refEvent{Message: sim.Message{Time: in.Time, Key: sim.MakeKey(sim.Interaction, 0)}}
		}
		r.push(ev)
	}
}

// refuses reports whether an event is an input that an entity does not get: because its kind does
// not take it, or it did not exist before that time.
func (r *reference) refuses(e *refEntity, ev *refEvent) bool {
	handlers := r.prog.Kinds[e.kind].Handlers
	return ev.Key == sim.MakeKey(sim.Interaction, 0) && (e.born == ev.Time || int(ev.Event()) >= len(handlers) || handlers[ev.Event()] == nil)
}

// sendLive replaces a program's table by a journal that gets the inputs bit by bit, some early and
// most just in time, until stop is called.
func sendLive(p *sim.Program, from sim.Time, r sim.Rand) (stop func()) {
	inputs := p.Journal.All()
	j := (*sim.Journal)(nil).Open(0)
	p.Journal = j
	raise := func(fence sim.Time) {
		var due []sim.Input
		inputs = slices.DeleteFunc(inputs, func(in sim.Input) bool {
			send := in.Time < fence || r.Bernoulli(0.05)
			if send {
				due = slices.Insert(due, int(r.IntN(int64(len(due)+1))), in)
			}
			return send
		})
		j.Extend(due, fence)
	}
	raise(from)
	ctx, cancel := context.WithCancel(context.Background())
	var sender sync.WaitGroup
	sender.Go(func() {
		for fence := from; fence < p.End && ctx.Err() == nil; {
			for range r.IntN(200) {
				runtime.Gosched()
			}
			if fence += 1 + sim.Time(r.ExpDuration(sim.Second)); len(inputs) > 0 && r.Bernoulli(0.5) {
				fence = max(j.Fence(), min(fence, inputs[0].Time+sim.Time(r.IntN(2))))
			}
			raise(fence)
		}
		raise(sim.Never)
	})
	return func() {
		cancel()
		sender.Wait()
	}
}
