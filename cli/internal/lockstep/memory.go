package lockstep

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/internal/live/stretched"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// ownName is the client's name as a participant, unless it joins under another.
const ownName = "python"

// memory is a run in one region on the server's goroutine. It writes no files. Between requests,
// the fence of its journal is at its time.
type memory struct {
	server *server
	source *scenario.Variant
	// accept is the scenario's list accept_warnings.
	accept []string
	// seed is the one that the scenario was set up with. That of prog differs after a fork.
	seed    uint64
	prog    *sim.Program
	stepper *host.Stepped
	// sent is the number of the last input.
	sent uint64
	// failed is the error that has ended the run.
	failed error
	// episode is nil unless the run is an environment.
	episode       *episode
	description   *participant.Description
	subscriptions []*subscription
}

// snapshot is all that changes in a run. It is never modified.
type snapshot struct {
	source *scenario.Variant
	accept []string
	// seed is memory.seed, and streams the seed of the program.
	seed, streams uint64
	image         *node.Image
	recording     []byte
	journal       *sim.Journal
	sent          uint64
	episode       *episode
}

// start makes m a run of a program from its beginning.
func (m *memory) start(p *sim.Program) error {
	simulation, err := host.Open(p, record.Options{Resumable: true}, nil, nil)
	if err != nil {
		return err
	}
	// The journal is opened last, or the recorder would keep rows for participants.
	p.Journal = p.Journal.Open(0)
	m.seed, m.sent = p.Seed, 0
	return m.begin(simulation)
}

// restore makes m continue from a snapshot: exactly or, with a seed, as a fork.
func (m *memory) restore(from *snapshot, seed *uint64) error {
	p, err := from.source.Program(from.seed, false)
	if err != nil {
		return err
	}
	simulation, err := host.Open(p, record.Options{}, from.image.Restore(), from.recording)
	if err != nil {
		return err
	}
	p.Seed = from.streams
	p.Journal = from.journal.Open(from.image.At)
	if seed != nil {
		simulation.Branch(from.image, *seed)
	}
	m.source = from.source
	m.seed = from.seed
	m.sent = from.sent
	m.episode = from.episode.clone()
	return m.begin(simulation)
}

func (m *memory) begin(simulation *host.Simulation) error {
	simulation.Sink = m
	stepper, err := simulation.Replace(m.server.life, m.stepper)
	if err != nil {
		return m.fail(err)
	}
	m.prog = simulation.Program
	m.stepper = stepper
	m.failed = nil
	m.description = nil
	return nil
}

func (m *memory) snapshot() (*snapshot, error) {
	now, over := m.status()
	if m.failed != nil {
		return nil, m.failed
	}
	if over {
		return nil, usage.Errorf("the run has ended at %v, so nothing could continue from here: take the snapshot earlier, or choose a later end", now)
	}
	image, err := m.stepper.Image()
	if err != nil {
		return nil, err
	}
	recording, err := m.stepper.Recorder.Save()
	return &snapshot{
		m.source, m.accept, m.seed, m.prog.Seed, image, recording, m.prog.Journal.Open(now), m.sent,
		m.episode.clone(),
	}, err
}

// fail ends the run with an error, unless that is nil, and returns it.
func (m *memory) fail(err error) error {
	m.failed = cmp.Or(m.failed, err)
	return err
}

// Observe implements sim.Sink.
func (m *memory) Observe(obs []sim.Observation) error {
	if err := m.stepper.Recorder.Observe(obs); err != nil {
		return err
	}
	if m.episode != nil {
		m.episode.observe(obs)
	}
	if len(m.subscriptions) == 0 {
		return nil
	}
	m.subscriptions = withoutClosed(m.subscriptions)
	for _, s := range m.subscriptions {
		series := slices.IndexFunc(m.prog.Series, func(info *sim.SeriesInfo) bool { return info.Name == s.table })
		for i := range obs {
			o, r := &obs[i], &s.rows
			if int(o.Series) == series {
				r.Times = append(r.Times, o.Time)
				r.Entities = append(r.Entities, o.Entity)
				r.Data = append(r.Data, o.Row...)
			}
		}
	}
	return nil
}

func (m *memory) describe() *participant.Description {
	if m.description == nil {
		m.description = participant.Describe(m.prog)
	}
	return m.description
}

func (m *memory) status() (now sim.Time, over bool) {
	now, _ = m.stepper.Now()
	return now, now >= m.stepper.End()
}

func (m *memory) send(inputs []participant.Input) error {
	if m.failed != nil {
		return m.failed
	}
	now, over := m.status()
	var good []sim.Input
	var refused refusal
	for i := range inputs {
		in, err := inputs[i].Resolve(m.prog, now)
		if err == nil && over && journal.IsBlock(&in) {
			err = endedAt(now)
		} else if err == nil && over {
			err = fmt.Errorf("input %s for %.70q: the run has ended at %v", in.Name, inputs[i].Receiver(), now)
		} else if err == nil {
			err = inputs[i].CheckReceivers(m.prog, &in, m.stepper.KindOf)
		}
		if err != nil {
			refused = append(refused, err.Error())
		} else {
			good = append(good, in)
		}
	}
	m.journal(good)
	if refused != nil {
		return refused
	}
	return nil
}

// journal numbers inputs that have been checked, and adds them.
func (m *memory) journal(inputs []sim.Input) {
	for i := range inputs {
		m.sent++
		inputs[i].Participant, inputs[i].Sequence = ownName, m.sent
	}
	m.prog.Journal.Extend(inputs, 0)
}

func (m *memory) advance(t sim.Time) error {
	defer context.AfterFunc(m.server.ctx, m.stepper.Preempt)()
	return m.runTo(t)
}

// runTo is advance for short stretches: an interrupt waits for the end of a time slice.
func (m *memory) runTo(t sim.Time) error {
	if m.failed != nil {
		return m.failed
	}
	s := m.server
	m.prog.Journal.Extend(nil, min(t, m.prog.End))
	err := m.stepper.AdvanceWhile(t, func() bool {
		s.progress.Add(1)
		return s.ctx.Err() == nil
	})
	if m.fail(err) != nil {
		return err
	}
	return s.ctx.Err()
}

// nextEvent runs the next instant that has events, and returns its time. It returns nil if the run
// ends first.
func (m *memory) nextEvent() (*sim.Time, error) {
	for before := m.stepper.Events(); ; {
		if _, over := m.status(); over || m.failed != nil {
			return nil, m.failed
		}
		t := m.stepper.Next()
		if err := m.runTo(t.Add(1)); err != nil || m.stepper.Events() > before {
			return &t, err
		}
	}
}

func (m *memory) read(q *node.ReadQuestion) (*node.Readings, error) {
	if m.failed != nil {
		return nil, m.failed
	}
	a, err := m.stepper.Look(node.Question{Read: q})
	if err != nil {
		return nil, err
	}
	return a.Read, nil
}

func (m *memory) subscribe(to *subscription) error {
	m.subscriptions = append(m.subscriptions, to)
	return nil
}

// outcome returns that of a run that ends now. The run can go on.
func (m *memory) outcome() (*outcome, error) {
	if m.failed != nil {
		return nil, m.failed
	}
	digest, err := m.stepper.Digest()
	if err != nil {
		return nil, err
	}
	return &outcome{Seed: m.seed, Events: m.stepper.Events(), Dropped: m.stepper.Outcome().Dropped, Digest: fmt.Sprintf("%016x", digest)}, nil
}

// results returns the model's results for a run that ends now. The run can go on.
func (m *memory) results() (results, error) {
	if m.failed != nil {
		return results{}, m.failed
	}
	final, err := m.stepper.FinalSoFar()
	if err != nil {
		return results{}, err
	}
	values, _, err := summary.Results(final)
	warnings := append(m.prog.RunWarnings(), final.Warnings()...)
	now, _ := m.status()
	if account := stretched.Of(m.prog, now); account != nil {
		warnings = append(warnings, account.Warning())
	}
	warnings = warning.Unaccepted(warnings, m.accept)
	return results{values: values, series: seriesValues(final), warnings: warnings}, err
}

// inputs returns the journal as a table.
func (m *memory) inputs() ([]byte, error) {
	var b bytes.Buffer
	err := scenario.WriteInputs(&b, m.prog, m.prog.Journal.All())
	return b.Bytes(), err
}

func (*memory) close(bool) error { return nil }
