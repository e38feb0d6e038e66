package sweep

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep/internal/claims"
	"github.com/simnode/simnode/usage"
)

const (
	defaultLostAfter = time.Minute
	// mostFruitlessLeads is how often in a row a part may lose the lead without having computed a run.
	mostFruitlessLeads = 10
	sameForAll         = "give all parts --merge, and the same program, scenario, input files, seed and sweep settings"
)

// crewPart is a part with Merge, which claims its runs; see package claims. It follows until the crew
// needs a leader. As the leader it is a whole sweep, whose Drive shares the runs that are missing.
type crewPart struct {
	*Sweep
	Options
	store *outputStore
	crew  *claims.Crew
	// earlier has the .results marks of the sweeps that have started before this part.
	earlier []string

	mu sync.Mutex
	// own sums up the runs of this process.
	own Progress
	// found is the number of runs that the sweep had when this part first saw a round, or -1.
	found int
}

// run returns when the sweep is merged, or the part is no longer needed.
func (p *crewPart) run(ctx context.Context) (*Summary, error) {
	store, err := openForWriting(ctx, p.Out)
	if err != nil {
		return nil, err
	}
	defer store.Close()
	p.store = store
	if err := p.join(ctx); err != nil {
		return nil, err
	}
	defer p.crew.Leave(ctx)
	for fruitless := 0; fruitless < mostFruitlessLeads; fruitless++ {
		before := p.ownProgress(false).Done
		outcome, err := p.follow(ctx)
		if outcome == claims.Ended {
			attempts.FromContext(ctx).SetComplete()
		}
		if outcome == claims.Ended && err == nil && p.JSON != nil {
			err = store.Get(ctx, summary.File, p.JSON)
		}
		if err != nil || outcome != claims.Leads {
			p.Progress(p.ownProgress(outcome == claims.Ended))
			return nil, err
		}
		if err := p.checkIsLatest(ctx); err != nil {
			return nil, err
		}
		e := p.newExecution(p.Options)
		e.part = p
		result, err := e.run(ctx, nil, false)
		switch {
		case err == nil:
			return result, p.crew.End(ctx)
		case !errors.Is(err, claims.ErrDeposed):
			return result, err
		case p.ownProgress(false).Done > before:
			fruitless = 0
		}
	}
	return nil, &StoreError{fmt.Errorf("%s does not show the claims that this part has just written: "+
		"use a store that lists and returns new files at once, or run the parts without --merge", p.shownOut())}
}

func (p *crewPart) join(ctx context.Context) (err error) {
	if p.store.sizes, err = p.store.List(ctx, ledgerDir); err != nil {
		return err
	}
	p.earlier = p.store.stems(resultsSuffix)
	again, err := p.mergesAgain(ctx)
	if err != nil {
		return err
	}
	attempt := attempts.FromContext(ctx)
	warn := sync.OnceFunc(func() {
		p.Notify(diagnosis.WarningMark + fmt.Sprintf("another process in %s does not share its runs with this part: %s",
			p.shownOut(), sameForAll))
	})
	o := claims.Options{
		Store: crewFiles{p.store}, Crew: p.crewName(), Index: p.Part.Index, Job: fingerprint(attempt.Job()),
		Machine: thisMachine(), Workers: p.Workers, LostAfter: p.LostAfter, Again: again,
		Member: p.member(p.Options), Runs: func() int { return p.ownProgress(false).Done },
		Retries: isWorthRetrying, Notify: p.Notify, OnWaiting: attempt.SetWaiting,
		OnStranger: func(ctx context.Context) error {
			err := p.checkIsLatest(ctx)
			if err == nil {
				warn()
			}
			return err
		},
	}
	if p.Part.isNumbered() {
		o.Of = p.Part.Of
	}
	p.crew, err = claims.Join(ctx, o)
	return err
}

// crewName is the same for the parts of one sweep that count the same rows.
func (p *crewPart) crewName() string {
	if p.counted == nil {
		return fingerprint(p.rule, version.Number, compat.Current, len(p.Template.Model.Corrections))
	}
	return fingerprint(p.rule, version.SharedBuild(), slices.Sorted(slices.Values(p.counted.Adopted())))
}

// mergesAgain reports whether the part writes the results even if the crew has done so. That holds
// for a command that is repeated, but not for a part that the scheduler has started late.
func (p *crewPart) mergesAgain(ctx context.Context) (bool, error) {
	if _, isLatest := p.resultsMark(p.store.sizes); !isLatest {
		return true, nil
	}
	hasResults, err := p.store.Has(ctx, summary.File)
	if err != nil || !hasResults {
		return true, storeError(err)
	}
	var last marker
	if err := p.store.read(ctx, markerName(p.Part), &last); isStoreFailure(err) {
		return false, err
	}
	return last.Rule == p.rule, nil
}

// checkIsLatest fails if another sweep or program has started in Out after this part. The results
// there are then no longer this part's to write, however long it has been suspended.
func (p *crewPart) checkIsLatest(ctx context.Context) error {
	sizes, err := p.store.List(ctx, ledgerDir)
	if err != nil {
		return err
	}
	if _, isLatest := p.resultsMark(sizes); isLatest {
		p.earlier = nil
		return nil
	}
	isLater := func(mark string) bool { return !slices.Contains(p.earlier, mark) }
	if !slices.ContainsFunc((&outputStore{sizes: sizes}).stems(resultsSuffix), isLater) {
		return nil
	}
	return usage.Errorf("another sweep or program has started in %s after this part, which therefore ends "+
		"without writing results; its finished runs are stored. To divide one sweep, %s", p.shownOut(), sameForAll)
}

// isWorthRetrying is claims.Options.Retries. A call that has stalled was already repeated by package
// archive.
func isWorthRetrying(err error, failingFor time.Duration) bool {
	if failingFor == 0 {
		return isStoreFailure(err)
	}
	return isStoreFailure(err) && failingFor < retryFor && !errors.Is(err, archive.ErrStalled)
}

// thisMachine returns an ID that the containers of a machine have in common.
func thisMachine() string {
	id, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		id = []byte(thisHost())
	}
	return fingerprint(id)
}

// follow computes batches for another part that leads.
func (p *crewPart) follow(ctx context.Context) (claims.Outcome, error) {
	f := &follower{part: p}
	reports := wait.Start(wait.Schedule{Period: reportEvery}, func(error) error {
		p.Progress(p.withCrew(Progress{Failed: p.ownProgress(false).Failed, Timing: f.timing()}))
		return nil
	})
	outcome, err := p.crew.Follow(ctx, f)
	<-reports.Stop()
	return outcome, f.close(ctx, outcome == claims.Ended, err)
}

// withCrew returns progress with the numbers of the crew's present round.
func (p *crewPart) withCrew(progress Progress) Progress {
	done, left, isLast := p.crew.Progress()
	if done+left == 0 {
		return progress
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.found < 0 {
		p.found = done
	}
	planned := progress.Done + progress.Left - done
	progress.Left = max(left, planned)
	progress.IsOfRound = !isLast && left >= planned
	progress.Done = done
	progress.Reused = min(p.found, done)
	return progress
}

// hasSeenWork reports whether the crew has had a round since the part joined. p may be nil.
func (p *crewPart) hasSeenWork() bool {
	if p == nil {
		return false
	}
	done, left, _ := p.crew.Progress()
	return done+left > 0
}

// ownProgress returns the last progress of a part that has not merged.
func (p *crewPart) ownProgress(isComplete bool) Progress {
	p.mu.Lock()
	defer p.mu.Unlock()
	own := p.own
	own.IsMerged = isComplete
	return own
}

func (p *crewPart) noteRow(r Row) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.own.Done++
	p.own.Events += r.Events
	if r.Error != "" {
		p.own.Failed++
	}
}
