package sweep

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/sweep/internal/selection"
)

// State is what a sweep is doing.
type State string

// The values are those of the key "state".
const (
	// Running means that a process is at work on the sweep.
	Running State = "running"
	// Stopped means that runs are left, and no process is at work.
	Stopped State = "stopped"
	// Failed is Stopped after a run that ends the sweep.
	Failed State = "failed"
	// Outdated is Stopped if stored runs do not count, since they lack a correction of simnode.
	Outdated State = "outdated"
	// Unmerged means that all runs are stored, but their results are not written.
	Unmerged State = "unmerged"
	// Finished means that the results of all runs are written.
	Finished State = "finished"
)

// Status is how far a stored sweep has come. Its JSON is the output of status -o json, so the keys
// must not change. Whatever is nil is unknown.
type Status struct {
	Scenario string `json:"scenario"`
	Model    string `json:"model"`
	State    State  `json:"state"`
	// Points is an upper bound in an unfinished fit.
	Points     *int `json:"points"`
	PointsDone *int `json:"points_done"`
	// Runs counts the stored runs that enter the results, and Failed those of them that have failed.
	Runs   int  `json:"runs"`
	Failed int  `json:"failed"`
	Left   *int `json:"left"`
	// LeftIs is "exact", "about", "at_least" or "at_most", unless Left is nil.
	LeftIs string `json:"left_is,omitempty"`
	// TimeLeft is the time in which the Parts would compute Left runs, in seconds.
	TimeLeft *float64     `json:"time_left_s"`
	Parts    []PartAtWork `json:"parts"`
	// Processor is the processor time of Runs in seconds, if it is known for all that have succeeded.
	Processor *float64 `json:"processor_s"`
	// PeakMemory is the most resident memory that a worker has had, in bytes.
	PeakMemory *int64 `json:"worker_peak_bytes"`
	// Undecided counts the alternatives that a choice may still choose.
	Undecided int `json:"undecided,omitempty"`
	// Failure is the run that has ended the sweep, if State is Failed.
	Failure    *FailedRun `json:"failure,omitempty"`
	Confidence float64    `json:"confidence,omitempty"`
	// Partial is set unless the estimates are those of all runs.
	Partial bool `json:"partial"`
	// Estimates has the first few outputs at the first few points. Those are the points that a choice
	// may still choose, or the best point of a fit.
	Estimates []PointEstimate `json:"estimates"`
	// Notes say why something is unknown or unexpected. Their wording may change.
	Notes []string `json:"notes,omitempty"`
}

// PartAtWork is a process that works on a sweep.
type PartAtWork struct {
	// Part is "I/N", or "" for a whole sweep.
	Part    string `json:"part"`
	Host    string `json:"host"`
	Workers int    `json:"workers"`
	// Runs counts the runs that it has computed since Started, of which some may not be stored yet.
	Runs     int       `json:"runs"`
	Started  time.Time `json:"started"`
	LastBeat time.Time `json:"last_beat"`
}

// FailedRun is a replication that has failed.
type FailedRun struct {
	Point       int    `json:"point"`
	Replication int    `json:"replication"`
	Error       string `json:"error"`
}

// PointEstimate is the estimate of an output at a point, in the unit of the files.
type PointEstimate struct {
	Point  int    `json:"point"`
	Label  string `json:"label"`
	Output string `json:"output"`
	Unit   string `json:"unit,omitempty"`
	Estimate
}

// Status reads the new rows and the heartbeats. The error is ErrNoSweep if no sweep has begun.
func (w *Watcher) Status(ctx context.Context) (_ *Status, err error) {
	if err := w.refresh(ctx); err != nil {
		return nil, err
	}
	if w.census == nil {
		c, err := w.takeCensus(ctx)
		if err != nil {
			return nil, err
		}
		w.census = c
	}
	c := w.census
	st := &Status{
		Scenario: w.sweep.Spec.Name, Model: w.sweep.Template.Model.Name, Runs: c.runs, Failed: c.failures,
		Confidence: w.sweep.Confidence, Estimates: []PointEstimate{},
	}
	if c.timed > 0 && c.timed >= c.runs-c.failures {
		st.Processor = new(c.processor)
	}
	if c.peakMemory > 0 {
		st.PeakMemory = new(c.peakMemory)
	}
	if st.Parts, err = w.parts(ctx); err != nil {
		return nil, err
	}
	if st.State, err = w.state(ctx, len(st.Parts) > 0); err != nil {
		return nil, err
	}
	st.Partial = st.State != Finished && !(w.hasCourse && c.isComplete())
	if st.State == Failed {
		st.Failure = c.fatal
	}
	if w.hasCourse {
		c.describeCourse(st)
	} else if st.State == Finished {
		st.Left, st.LeftIs = new(0), "exact"
	}
	st.Notes = w.notes(st.State)
	return st, nil
}

// describeCourse fills in what only a sweep that knows its course can tell.
func (c *census) describeCourse(st *Status) {
	s, left := c.Sweep, c.left()
	st.Points, st.PointsDone = new(c.planned), new(c.finished)
	st.Estimates = c.estimates()
	st.Left = new(left.runs)
	switch {
	case c.isComplete():
		st.LeftIs = "exact"
	case s.Choose != nil:
		st.LeftIs = "at_least"
	case len(s.Until) > 0:
		st.LeftIs = "about"
	case s.Fit != nil:
		st.LeftIs = "at_most"
	default:
		st.LeftIs = "exact"
	}
	if s.Choose != nil {
		for point := range c.points {
			if c.choice.verdict(point).Status == selection.Undecided {
				st.Undecided++
			}
		}
	}
	workers := 0
	for _, p := range st.Parts {
		workers += p.Workers
	}
	if left.runs == 0 {
		st.TimeLeft = new(0.0)
	} else if workers > 0 && left.wall > 0 {
		st.TimeLeft = new(max(left.wall/float64(workers), left.longest))
	}
}

// parts returns the processes that are at work on the sweep.
func (w *Watcher) parts(ctx context.Context) ([]PartAtWork, error) {
	members, err := w.store.partsAtWork(ctx)
	parts := []PartAtWork{}
	for _, m := range members {
		if m.Rule == w.rule && m.IsAlive(time.Now()) {
			parts = append(parts, PartAtWork{m.Part, m.Host, m.Workers, m.Runs, m.Started, m.At})
		}
	}
	return parts, err
}

func (w *Watcher) state(ctx context.Context, isAtWork bool) (State, error) {
	c := w.census
	isComplete := w.hasCourse && c.isComplete()
	if isComplete || !w.hasCourse {
		if isWritten, err := w.hasResults(ctx, c.runs); isWritten || err != nil {
			return Finished, err
		}
	}
	switch {
	case isAtWork:
		return Running, nil
	case isComplete:
		return Unmerged, nil
	case c.fatal != nil:
		return Failed, nil
	case len(w.ledger.review.Corrections()) > 0:
		return Outdated, nil
	}
	return Stopped, nil
}

// hasResults reports whether the store has the complete results of the sweep, with so many runs.
func (w *Watcher) hasResults(ctx context.Context, runs int) (bool, error) {
	if _, exists := w.store.sizes[writtenFile]; exists && !w.isReleased {
		var mark string
		if err := w.store.read(ctx, writtenFile, &mark); err != nil || mark != w.mark {
			return false, err
		}
	}
	var head headWriter
	switch err := w.store.Archive.Get(ctx, summary.File, &head); {
	case archive.IsMissing(err):
		return false, nil
	case err != nil && !head.isFull():
		return false, storeError(err)
	}
	// The keys before the names of the outputs are a small object.
	text, _, _ := bytes.Cut(head.content, []byte(`"output_names"`))
	var written struct {
		Runs    int
		Partial bool
	}
	err := json.Unmarshal(append(text, `"":0}`...), &written)
	return err == nil && !written.Partial && written.Runs == runs, nil
}

// headWriter takes only the start of a summary, which can be gigabytes long.
type headWriter struct{ content []byte }

func (h *headWriter) isFull() bool { return len(h.content) >= 64<<10 }

func (h *headWriter) Write(data []byte) (int, error) {
	if h.isFull() {
		return 0, errors.New("the start of the file suffices")
	}
	h.content = append(h.content, data...)
	return len(data), nil
}

func (w *Watcher) notes(state State) (notes []string) {
	if !w.hasCourse {
		notes = append(notes, fmt.Sprintf("the runs that are left and the estimates are unknown, since %s",
			w.whyNoModel()))
	}
	if lacked := w.ledger.review.Corrections(); len(lacked) > 0 && (state == Outdated || state == Running) {
		notes = append(notes, fmt.Sprintf("some stored runs do not count, because simnode has since been corrected (%s)",
			strings.Join(lacked, "; ")))
	}
	if w.isReleased && state == Stopped {
		notes = append(notes, "an earlier release has started this sweep, and would not show that it is still at work")
	}
	return notes
}

// whyNoModel needs lacksModel to be set.
func (w *Watcher) whyNoModel() string {
	reason, _, _ := strings.Cut(w.lacksModel.Error(), "\n")
	if errors.Is(w.lacksModel, errNoScenario) {
		return reason
	}
	return fmt.Sprintf("only the program that runs this sweep of model %s can open it (%s)", w.sweep.Template.Model.Name, reason)
}
