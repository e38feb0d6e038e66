package meaning

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// maxEvents is far more than any world needs, including the events of polling.
const maxEvents = 400_000

var errEndless = fmt.Errorf("the run has not ended after %d events", maxEvents)

// sample is an observed value, with its time in seconds since the minute has begun.
type sample struct{ at, value float64 }

// outcome is what a run has observed by series, or why there is none.
type outcome struct {
	series map[string][]sample
	// refusal is the error of a scenario that is refused, and failure that of a run that fails.
	refusal, failure error
	// files holds the scenario and its data by name.
	files map[string]string
}

func (o outcome) err() error { return errors.Join(o.refusal, o.failure) }

// listener is the sim.Sink of a run.
type listener struct {
	program *sim.Program
	delay   sim.Duration
	events  int
	series  map[string][]sample
}

func (l *listener) Observe(all []sim.Observation) error {
	for _, o := range all {
		if o.Series == sim.TraceSeries {
			l.events++
			continue
		}
		name := l.program.Series[o.Series].Name
		if strings.Contains(name, ".") {
			continue // The series of parts have labels, which differ for a spawned platform.
		}
		at := o.Time.Sub(sim.Time(l.delay)).Seconds()
		l.series[name] = append(l.series[name], sample{at, o.Value})
	}
	if l.events > maxEvents {
		return errEndless
	}
	return nil
}

// bench runs the variants of one world.
type bench struct {
	*world
	t     *testing.T
	model sim.Model
	dir   string
}

// run runs the world with additions to the subject's template.
func (b *bench) run(added tree, way writing) (o outcome) {
	o.files = b.files(added, way)
	b.writeFiles(b.dir, o.files)
	s, err := scenario.Load(filepath.Join(b.dir, "s.yaml"), scenario.Options{Models: []sim.Model{b.model}})
	if err != nil {
		o.refusal = err
		return o
	}
	l := &listener{program: s.Program, delay: sim.FromSeconds(way.delay()), series: map[string][]sample{}}
	_, o.failure = node.Run(b.t.Context(), s.Program, node.Options{Sink: l, Trace: true})
	o.series = l.series
	return o
}

func (b *bench) writeFiles(dir string, files map[string]string) {
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			b.t.Fatal(err)
		}
	}
}

// report fails the test because of an outcome.
func (b *bench) report(o outcome, format string, args ...any) {
	b.t.Helper()
	b.t.Errorf(format, args...)
	b.keep(o)
}

// keep writes the scenario of an outcome into the directory that SIMNODE_KEEP names, if any.
func (b *bench) keep(o outcome) {
	b.t.Helper()
	kept := os.Getenv("SIMNODE_KEEP")
	if kept == "" {
		return
	}
	if err := os.MkdirAll(kept, 0o755); err != nil {
		b.t.Fatal(err)
	}
	dir, err := os.MkdirTemp(kept, fmt.Sprint(b.seed, "-"))
	if err != nil {
		b.t.Fatal(err)
	}
	b.writeFiles(dir, o.files)
	b.t.Log("the scenario is in", dir)
}
