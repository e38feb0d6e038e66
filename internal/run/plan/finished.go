package plan

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// This file gives a finished run the results of this program, from the run's closing checkpoint.

// TakesClosing reports whether a closing checkpoint could serve the run once it has finished.
func (p *Plan) TakesClosing() bool { return len(p.Spec.Participants) == 0 && !p.LacksValues() }

// ErrNoClosing is a reason why a finished run keeps its results.
var ErrNoClosing = errors.New("the run has no closing checkpoint (as with an earlier release, " +
	"--record off, participants, or a model that stops itself)")

// FindClosing returns the closing checkpoint of the plan's run, which has finished in d. An error
// says why this process cannot compute results from there.
func (p *Plan) FindClosing(ctx context.Context, d *saved.Dir) (saved.Point, error) {
	if err := errors.Join(d.Settings.CheckArch([]sim.Model{p.Model}), p.CheckRoom()); err != nil {
		return saved.Point{}, err
	}
	from, err := d.FindPoint(ctx, saved.Resume{End: p.Program.End})
	if saved.IsDamage(err) { // The error advises a resume from an older checkpoint.
		return from, errors.New("the closing checkpoint or a recorded file is missing or damaged")
	}
	if err == nil && from.At != lbts.ClosingTime(p.Program.End) {
		return from, ErrNoClosing
	}
	return from, err
}

// KeepResults makes the spot check for a finished run that keeps its results for the reason why.
func (p *Plan) KeepResults(
	ctx context.Context, was *spotcheck.Sample, why error,
) (spotcheck.Verdict, error) {
	cannot := fmt.Sprintf("this program cannot compute the results anew, because %v", why)
	verdict, err := p.CheckFor(ctx, spotcheck.Report, 1, was)
	if errors.As(err, new(*spotcheck.Refusal)) {
		return verdict, fmt.Errorf("%s; %w", cannot, err)
	}
	verdict.Note = spotcheck.JoinNotes(verdict.Note, "these are the stored results: "+cannot)
	return verdict, err
}

// CheckNewResults makes the spot check before NewResults. The note says which program has computed
// what.
func (p *Plan) CheckNewResults(
	ctx context.Context, was *spotcheck.Sample,
) (spotcheck.Verdict, error) {
	p.keep = nil // the check then leaves a program with all states
	verdict, err := p.CheckFor(ctx, spotcheck.Results, 1, was)
	if !was.IsOwn() {
		p.note = spotcheck.JoinNotes(p.note, fmt.Sprintf("this program (%v) has computed only the "+
			"results, from the run's closing checkpoint", spotcheck.ThisBuild()))
	}
	verdict.Note = p.note
	return verdict, err
}

// NewResults computes the results of a finished run from its closing checkpoint. It writes all
// files into the output directory of d, which the summary calls shown. What the stored summary says
// about the events stays. recorded lists the files that hold recorded values.
func (p *Plan) NewResults(
	ctx context.Context, d *saved.Dir, from saved.Point, stored *summary.Summary, shown string,
) (s *summary.Summary, recorded []string, err error) {
	sent, err := d.Gate(from)
	if err != nil {
		return nil, nil, err
	}
	run, err := p.endAt(ctx, d, from, sent, d.Out())
	if err != nil {
		return nil, nil, err
	}
	run.Dir = shown
	if err := keepFacts(&run, stored); err != nil {
		return nil, nil, err
	}
	if s, err = p.Summarize(run); err != nil {
		return nil, nil, err
	}
	keepMeasurements(s, stored)
	if len(s.Outputs) == 0 {
		return s, nil, nil
	}
	text, err := s.JSON()
	if err != nil {
		return nil, nil, err
	}
	return s, run.Recorder.Outputs(), summary.WriteFile(d.Out(), summary.File, text)
}

// endAt ends a run whose recorded files are in out. From its closing checkpoint, the run handles
// its last instant. At any other checkpoint, it is interrupted as soon as no step is half done.
func (p *Plan) endAt(
	ctx context.Context, d *saved.Dir, from saved.Point, sent *gate.State, out string,
) (run summary.Run, err error) {
	if err := p.SetUpWhole(ctx); err != nil {
		return run, err
	}
	p.isGoverned = sent.IsGoverned()
	p.Program.Journal = sent.Closed(p.Program.Journal)
	o, err := p.EngineOptions(0)
	if err != nil {
		return run, err
	}
	regions, err := d.Restore(from)
	if err != nil {
		return run, err
	}
	recording := p.RecordOptions(out, true)
	recording.ResumeAt = from.At
	simulation, err := p.Open(recording, from.Recording)
	if err != nil {
		return run, err
	}
	simulation.From = regions
	o.Reducer = simulation.Recorder
	run = summary.Run{
		Path:     out,
		Recorder: simulation.Recorder,
		From:     from.At,
		Team:     TeamFor(p.Spec, nil),
	}
	if from.At != lbts.ClosingTime(p.Program.End) {
		o.Until = afterStep(p.Program, from.At)
	}
	if run.Outcome, err = simulation.Complete(ctx, o); err != nil {
		return run, errors.Join(err, simulation.Recorder.Close())
	}
	return run, nil
}

// afterStep returns the end of the step that is half done at a time, or else that time.
func afterStep(p *sim.Program, at sim.Time) sim.Time {
	if next, _ := p.Steps.NextPhase(at); next > 0 {
		return lbts.NextMultiple(at, p.Steps.Every)
	}
	return at
}

// keepFacts gives a run what the report shows of the stored run.
func keepFacts(run *summary.Run, stored *summary.Summary) (err error) {
	run.Regions = stored.Regions
	run.Workers = stored.Workers
	run.Wall = time.Duration(stored.Wall * float64(time.Second))
	run.Outcome.Events = stored.Events
	run.Outcome.Spent = nil
	run.Outcome.Choice = nil
	run.Outcome.Digest, err = strconv.ParseUint(stored.Digest, 16, 64)
	return err
}

func keepMeasurements(s, stored *summary.Summary) {
	s.Scenario = stored.Scenario
	s.Wall = stored.Wall
	s.EventsPerSec = stored.EventsPerSec
	s.PeakRSS = stored.PeakRSS
	s.Limit = stored.Limit
	s.Paging = stored.Paging
	s.Balance = stored.Balance
	s.Profile = stored.Profile
}
