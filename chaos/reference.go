package chaos

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sort"
	"sync"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// reference is the outcome of a fault-free run of a program.
type reference struct {
	digest   uint64
	events   uint64
	dropped  uint64
	entities int
	results  string
	// end is the time that the run reached.
	end sim.Time
	// stopped is set if an entity stopped the run.
	stopped bool
	// failure is the model's failure, or nil.
	failure *node.Failure
	obs     []observation
	// values is parallel to obs. It has the whole observation for a value of a counter or sample,
	// and nil for any other observation.
	values []*sim.Observation
	prog   *sim.Program
}

// observation is a sim.Observation, reduced to what the comparison needs.
type observation struct {
	at   sim.Time
	hash uint64
	// isSummed is set for a value of a counter or sample.
	isSummed bool
}

func observed(p *sim.Program, o *sim.Observation) observation {
	h := sim.Digest(uint64(o.Time), o.Key, o.Seq)
	h = sim.Digest(h, uint64(o.Index)<<16|uint64(o.Series), uint64(o.Entity))
	h = sim.Digest(h, math.Float64bits(o.Value), uint64(o.Kind)<<8|uint64(o.Op))
	return observation{o.Time, sim.DigestBytes(h, o.Row), isSummed(p, o)}
}

// Observe implements sim.Sink.
func (r *reference) Observe(obs []sim.Observation) error {
	for i := range obs {
		o := observed(r.prog, &obs[i])
		r.obs, r.values = append(r.obs, o), append(r.values, nil)
		if o.isSummed {
			r.values[len(r.values)-1] = cloneObservation(&obs[i])
		}
	}
	return nil
}

// runReference runs a program without inputs.
func runReference(seed uint64, end sim.Time, trace bool) (*reference, error) {
	return runProgram(seed, end, trace, nil, nil)
}

// runProgram runs a program in one region on one worker.
func runProgram(seed uint64, end sim.Time, trace bool, journal *sim.Journal, births *[]birth) (*reference, error) {
	p, err := newProgram(seed, end, journal, births)
	if err != nil {
		return nil, fmt.Errorf("program %d: %w", seed, err)
	}
	r := &reference{prog: p}
	out, err := node.Run(context.Background(), p, node.Options{Regions: 1, Workers: 1, Sink: r, Trace: trace})
	if err != nil && !errors.As(err, &r.failure) {
		return nil, fmt.Errorf("program %d: %w", seed, err)
	}
	if r.failure != nil {
		r.end = r.failure.Time
		return r, nil
	}
	r.digest = out.Digest
	r.events = out.Events
	r.entities = out.Entities
	r.end = out.End
	r.stopped = out.Stopped
	r.dropped = out.Dropped
	if r.results, err = resultsOf(p, out); err != nil {
		return nil, fmt.Errorf("program %d: %w", seed, err)
	}
	return r, nil
}

func resultsOf(p *sim.Program, out *node.Outcome) (string, error) {
	values, err := p.Results(out.Final(nil))
	if err != nil {
		return "", err
	}
	return fmt.Sprint(values), nil // fmt prints maps in order of key
}

// below returns the number of observations before t.
func (r *reference) below(t sim.Time) int {
	return sort.Search(len(r.obs), func(i int) bool { return r.obs[i].at >= t })
}

// references caches references for the seeds that share a program. It is safe for concurrent use.
type references struct {
	mu   sync.Mutex
	kept map[refKey]func() (*reference, error) // looked up, never iterated
	ages []refKey
}

type refKey struct {
	seed  uint64
	trace bool
}

// maxKept is the capacity of the cache of references.
const maxKept = 64

func newReferences() *references { return &references{kept: map[refKey]func() (*reference, error){}} }

func (c *references) of(seed uint64, trace bool) (*reference, error) {
	k := refKey{seed, trace}
	c.mu.Lock()
	get := c.kept[k]
	if get == nil {
		get = sync.OnceValues(func() (*reference, error) { return runReference(seed, -1, trace) })
		c.kept[k] = get
		c.ages = append(c.ages, k)
		if len(c.ages) > maxKept {
			delete(c.kept, c.ages[0])
			c.ages = c.ages[1:]
		}
	}
	c.mu.Unlock()
	return get()
}
