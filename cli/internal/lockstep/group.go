package lockstep

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"sync"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// maxCopies bounds the environments of a group.
const maxCopies = 1 << 16

// group is a list of environments, runs of one scenario with the same agents, which are reset and
// stepped by one request.
type group struct {
	runs  []*memory
	names []string
	// autoreset makes the step after an environment's last reset it instead.
	autoreset bool
	// mostSteps is the step at which an episode is truncated, or 0.
	mostSteps int
	// observed and acted count the observations and the fields of actions in one environment.
	observed, acted int
	// inputs holds those of a step, and starts says where those of each environment begin.
	inputs []sim.Input
	starts []int
	// processors is the most goroutines that step environments.
	processors int
}

// newGroup returns environments of which m is the first. None has an episode until it is reset.
func newGroup(m *memory, c *call) (*group, error) {
	if c.Copies < 1 || c.Copies > maxCopies || len(c.Agents) == 0 {
		return nil, usage.Errorf("expected 1 to %d environments and at least one agent, not %d and %d",
			maxCopies, c.Copies, len(c.Agents))
	}
	e, err := newEpisode(m.prog, c.Agents)
	if err != nil {
		return nil, err
	}
	g := &group{runs: []*memory{m}, names: c.Agents, autoreset: c.Autoreset, observed: len(e.observations), acted: e.fields()}
	g.processors, g.mostSteps = limits.Processors(), c.MostSteps
	for range c.Copies - 1 {
		g.runs = append(g.runs, &memory{server: m.server, source: m.source, accept: m.accept})
	}
	return g, g.continueFrom(c)
}

func (e *episode) fields() (n int) {
	for i := range e.agents {
		n += len(e.agents[i].action.Fields)
	}
	return n
}

// fits reports whether an episode has the layout of the group's arrays.
func (g *group) fits(e *episode) bool {
	return e != nil && len(e.agents) == len(g.names) && len(e.observations) == g.observed && e.fields() == g.acted
}

// What a reset does to an environment.
const (
	keepEpisode = iota
	// nextSeed derives the seed from that of the last episode.
	nextSeed
	givenSeed
)

// reset begins episodes. The request has a seed of 8 bytes for each environment, and then a byte
// for each that says what to do.
func (g *group) reset(request []byte) error {
	n := len(g.runs)
	if len(request) != 9*n {
		return usage.Errorf("a reset of %d environments has %d bytes, not %d", n, 9*n, len(request))
	}
	return g.each(func(i int, m *memory) error {
		switch request[8*n+i] {
		case keepEpisode:
			return g.check(m)
		case nextSeed:
			return g.begin(m, seedAfter(m.seed))
		case givenSeed:
			return g.begin(m, binary.LittleEndian.Uint64(request[8*i:]))
		}
		return usage.Errorf("unknown kind of reset %d", request[8*n+i])
	})
}

// leastShare is the fewest environments that are worth waking another processor for.
const leastShare = 4

// each calls f for every environment, and returns the error of the first that has one. The same
// goroutine takes neighbours, so that their memory tends to stay in one processor's cache.
func (g *group) each(f func(i int, m *memory) error) error {
	n := len(g.runs)
	if n == 1 {
		g.runs[0].server.running = g.runs[0]
		return f(0, g.runs[0])
	}
	errs := make([]error, max(1, min(g.processors, n/leastShare)))
	share := func(k int) {
		i, end := k*n/len(errs), (k+1)*n/len(errs)
		defer func() {
			v := recover()
			if i < end {
				errs[k] = cmp.Or(errs[k], g.in(i, crashed(g.runs[i], v)))
			}
		}()
		for ; i < end; i++ {
			if err := f(i, g.runs[i]); err != nil && errs[k] == nil {
				errs[k] = g.in(i, err)
			}
		}
	}
	var workers sync.WaitGroup
	for k := range errs {
		workers.Go(func() { share(k) })
	}
	workers.Wait()
	return cmp.Or(errs...)
}

// seedAfter scrambles a seed, since environments side by side often have consecutive ones.
func seedAfter(seed uint64) uint64 { return sim.Finish(seed, 2) }

func (g *group) begin(m *memory, seed uint64) error {
	m.episode = nil
	p, err := m.source.Program(seed, false)
	if err != nil {
		return err
	}
	e, err := newEpisode(p, g.names)
	if err != nil {
		return err
	} else if !g.fits(e) {
		return usage.Errorf("with seed %d, the agents have different observations or actions from before", seed)
	}
	if err := m.start(p); err != nil {
		return err
	}
	m.episode = e
	return m.awaitAgents(false)
}

func (g *group) check(m *memory) error {
	if !g.fits(m.episode) {
		return usage.Errorf("no episode has started: call reset first")
	}
	return m.failed
}

// in names the environment of an error, if there are several.
func (g *group) in(i int, err error) error {
	if len(g.runs) == 1 {
		return err
	}
	if refused, ok := errors.AsType[refusal](err); ok {
		return refusal{fmt.Sprintf("environment %d: %s", i, refused[0])}
	}
	return fmt.Errorf("environment %d: %w", i, err)
}

// step answers the agents that have asked, and runs each environment until one asks again. The
// request has a float64 for each field of each action. A byte for each agent may follow, which is 0
// if it has no action. If any action is refused, nothing happens.
func (g *group) step(request []byte) error {
	n, size := len(g.runs), 8*g.acted
	if len(request) != n*size && len(request) != n*(size+len(g.names)) {
		return usage.Errorf("the actions of %d environments have %d bytes, not %d", n, n*size, len(request))
	}
	g.inputs, g.starts = g.inputs[:0], append(g.starts[:0], 0)
	for i, m := range g.runs {
		var given []byte
		if len(request) > n*size {
			given = request[n*size+i*len(g.names):]
		}
		if err := g.addInputs(m, request[i*size:], given); err != nil {
			return g.in(i, err)
		}
		g.starts = append(g.starts, len(g.inputs))
	}
	return g.each(func(i int, m *memory) error {
		if m.episode.reported && g.autoreset {
			return g.begin(m, seedAfter(m.seed))
		}
		m.journal(g.inputs[g.starts[i]:g.starts[i+1]])
		m.episode.steps++
		err := m.awaitAgents(m.episode.steps == g.mostSteps)
		m.episode.reported = m.episode.done()
		return err
	})
}

func (g *group) addInputs(m *memory, actions, given []byte) error {
	if err := g.check(m); err != nil {
		return err
	}
	now, over := m.status()
	for i := range m.episode.agents {
		a := &m.episode.agents[i]
		if a.Asked && !over && (given == nil || given[i] != 0) {
			in, err := a.input(actions, now)
			if err != nil {
				return refusal{fmt.Sprintf("input %s for %q: %v", a.action.Name, a.name, err)}
			}
			g.inputs = append(g.inputs, in)
		}
		actions = actions[8*len(a.action.Fields):]
	}
	return nil
}

// appendState appends these arrays, each for all environments: the time in seconds, the
// observations and the agents' rewards as float64, and a byte for each agent that says whether it
// is terminated, whether it is truncated, and whether it asks. Rewards and the end of an episode
// are left for a step to report.
func (g *group) appendState(b []byte) []byte {
	n := len(g.runs)
	agents := len(g.names)
	start := len(b)
	b = append(b, make([]byte, n*(8+8*g.observed+11*agents))...)
	times := b[start:]
	observations := times[8*n:]
	rewards := times[8*n*(1+g.observed):]
	flags := times[8*n*(1+g.observed+agents):]
	for i, m := range g.runs {
		e := m.episode
		now, _ := m.stepper.Now()
		binary.LittleEndian.PutUint64(times[8*i:], math.Float64bits(seconds(now)))
		appendWords(observations[8*i*g.observed:][:0], e.observations)
		untold := !e.reported && e.done()
		for j := range e.agents {
			a, k := &e.agents[j], i*agents+j
			if e.steps > 0 {
				binary.LittleEndian.PutUint64(rewards[8*k:], math.Float64bits(a.Reward))
				a.Reward = 0
			}
			flags[k] = byteOf(a.Terminated && !untold)
			flags[n*agents+k] = byteOf(a.Truncated && !untold)
			flags[2*n*agents+k] = byteOf(a.Asked)
		}
	}
	return b
}

func byteOf(set bool) byte {
	if set {
		return 1
	}
	return 0
}
