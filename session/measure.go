package session

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"runtime/metrics"
	"runtime/pprof"
	"time"

	"github.com/simnode/simnode/internal/base/cputime"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/formats/written"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/session/supervisor"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// performMeasured is perform with the measurements of Options.Profile and Options.Scaling.
func (r *local) performMeasured(ctx context.Context, w *workspace) (_ *summary.Summary, err error) {
	if w.Profile != "" {
		var profile bytes.Buffer
		if err := pprof.StartCPUProfile(&profile); err != nil {
			return nil, fmt.Errorf("--cpuprofile: %w", err)
		}
		defer func() {
			pprof.StopCPUProfile()
			if r.backend != nil { // a refused run must not overwrite another run's profile
				err = cmp.Or(err, writeProfile(w.Profile, profile.Bytes()))
			}
		}()
	}
	if w.Scaling == 0 {
		return r.perform(ctx, w)
	}
	if err := w.checkScaling(); err != nil {
		return nil, err
	}
	w.Pace = "none"
	w.ledger = parallel.NewLedger(w.Scaling)
	collected := collectorTime()
	began := cputime.Now()
	s, err := r.perform(ctx, w)
	if err == nil {
		// The runtime counts the collector's waits for a processor too.
		others := max(cputime.Used(began)-w.ledger.Now(time.Time{}), 0)
		s.Scaling = scalingOf(w.ledger.Close(min(collectorTime()-collected, others)))
		s.Scaling.Sync = methodOf(s.Limit)
		s.Scaling.ProcessorShare, s.Scaling.Slowed = cputime.Slowed(cputime.Since(began))
	}
	return s, err
}

// methodOf returns summary.Scaling.Sync.
func methodOf(l *summary.Limit) string {
	switch {
	case l == nil || l.Sync == nil || l.Sync.Rounds == 0:
		return "conservative"
	case l.Sync.Mode == "speculative":
		return l.Sync.Mode
	}
	return "both"
}

// checkProfile refuses a profile that cannot be written, or would replace a user's file. It does not
// truncate the file, which may belong to a run that has the lock.
func (w *workspace) checkProfile() error {
	if w.Profile == "" {
		return nil
	}
	for _, path := range append(supervisor.Profiles(w.Profile, w.plan.Spec.Nodes), w.Profile) {
		if err := written.CheckFile(path); err != nil {
			return usage.Errorf("--cpuprofile: %w", err)
		}
	}
	if err := written.CheckWritable(w.Profile); err != nil {
		return usage.Errorf("--cpuprofile %s: %w", w.Profile, err)
	}
	return nil
}

// claimProfiles claims the files for the profiles of nodes. Call done once the nodes have stopped.
func (w *workspace) claimProfiles(nodes int) (done func(), _ error) {
	var claims []written.Claim
	done = func() {
		for _, claim := range claims {
			claim.Done()
		}
	}
	if w.Profile == "" {
		return done, nil
	}
	for _, path := range supervisor.Profiles(w.Profile, nodes) {
		claim, err := written.ClaimFile(path)
		if err != nil {
			done()
			return nil, usage.Errorf("--cpuprofile: %w", err)
		}
		claims = append(claims, claim)
	}
	return done, nil
}

func writeProfile(path string, profile []byte) error {
	claim, err := written.ClaimFile(path)
	if err != nil {
		return err
	}
	defer claim.Done()
	return os.WriteFile(path, profile, 0o666)
}

func (o *Options) checkScaling() error {
	paced := o.Pace != "" && o.Pace != "none"
	waits := o.View != nil || len(o.Participants) > 0 || paced
	switch {
	case o.Scaling < 0 || o.Scaling > node.MaxRegions:
		return usage.Errorf("--scaling %d: use a number of cores from 1 to %d", o.Scaling, node.MaxRegions)
	case o.Workers > 1 || o.Nodes > 0:
		return usage.Errorf("--scaling times a run on one worker: omit --workers and --nodes")
	case waits || o.Data != "":
		return usage.Errorf("--scaling times a run that never waits: omit --data, --pace, --view and participants")
	}
	return nil
}

// collectorTime returns the processor time of the garbage collector's own goroutines so far.
func collectorTime() time.Duration {
	samples := []metrics.Sample{
		{Name: "/cpu/classes/gc/mark/dedicated:cpu-seconds"},
		{Name: "/cpu/classes/gc/mark/idle:cpu-seconds"},
	}
	metrics.Read(samples)
	return time.Duration((samples[0].Value.Float64() + samples[1].Value.Float64()) * float64(time.Second))
}

func scalingOf(estimates []parallel.Estimate) *summary.Scaling {
	limited := estimates[:len(estimates)-1]
	unlimited := estimates[len(estimates)-1]
	s := &summary.Scaling{Total: summary.StageTimes{Name: "total", CriticalPath: unlimited.Total().Seconds()}}
	for stage := range parallel.Stages {
		s.Stages = append(s.Stages, summary.StageTimes{Name: stage.String(), CriticalPath: unlimited.Times[stage].Seconds()})
	}
	for _, e := range limited {
		s.Cores = append(s.Cores, e.Cores)
		s.Total.Computed = append(s.Total.Computed, e.Total().Seconds())
		for stage, t := range e.Times {
			s.Stages[stage].Computed = append(s.Stages[stage].Computed, t.Seconds())
		}
	}
	return s
}
