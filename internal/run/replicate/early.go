package replicate

import (
	"cmp"
	"sort"

	"github.com/simnode/simnode/internal/host"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/sim"
)

// earlyRecording records the first part of a run a second time. Giving the whole run more bins
// instead would change the results that a model derives from them.
type earlyRecording struct {
	whole, early *record.Recorder
	// short is the program with the end of that part. It is not run.
	short sim.Program
}

// recordEarly adds to a simulation what Options.Early asks for. It returns nil if that is nothing.
func (o *Options) recordEarly(whole *host.Simulation) (*earlyRecording, error) {
	if o.Early <= 0 || o.Early >= whole.Program.Horizon(0) || (o.From != nil && o.Early <= o.From.At) {
		return nil, nil
	}
	r := &earlyRecording{whole: whole.Recorder, short: *whole.Program}
	r.short.End = o.Early
	var recording []byte
	if o.From != nil {
		recording = o.From.image.Recording
	}
	early, err := host.Fork(&r.short, whole.From, recording)
	if err != nil {
		return nil, err
	}
	r.early = early.Recorder
	whole.Sink = r
	return r, nil
}

func (r *earlyRecording) Observe(obs []sim.Observation) error {
	n := sort.Search(len(obs), func(i int) bool { return obs[i].Time >= r.short.End })
	return cmp.Or(r.whole.Observe(obs), r.early.Observe(obs[:n]))
}

// finish returns Result.Early for a run that has reached end. r may be nil.
func (r *earlyRecording) finish(end sim.Time) (*Result, error) {
	if r == nil {
		return nil, nil
	}
	reached := min(end, r.short.End)
	if err := r.early.Finish(reached); err != nil {
		return nil, err
	}
	return &Result{End: reached, Series: seriesOf(&r.short, r.early), Timeline: timelineOf(&r.short, r.early)}, nil
}
