package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/internal/geo/tracks"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// Stored selects the finished or stopped runs that a View is to show.
type Stored struct {
	// Dirs lists run directories or output directories. They are not modified, except to repair the
	// checkpoints of a killed run.
	Dirs   []string
	Models []sim.Model
	// File replaces the scenario that an output directory holds, and Set adds to its overrides.
	File string
	Set  []string
	// Replay computes the run of an output directory again, even if it has a recording to play.
	Replay bool
	// Notify is as in Options. It may be nil.
	Notify func(message string)
	// Progress receives the progress of the run that verifies an output directory. It may be nil.
	Progress func(Progress)
}

// Show adds stored runs to the view. An output directory is played from its tracks.play. Without
// that file, its scenario is run again first, and must end with the stored digest.
func (v *View) Show(ctx context.Context, s Stored) error {
	if s.Notify == nil {
		s.Notify = func(string) {}
	}
	for _, dir := range s.Dirs {
		j, err := s.open(ctx, dir)
		if err != nil {
			return cmp.Or(ctx.Err(), err)
		}
		j.name = dir
		v.add(j)
	}
	v.ready()
	return nil
}

func (s *Stored) open(ctx context.Context, dir string) (*viewJob, error) {
	overridden, owner := s.File != "" || len(s.Set) > 0, saved.OutputOwner(dir)
	_, missing := os.Stat(filepath.Join(dir, tracks.FileName(tracks.Play)))
	plays := missing == nil && !overridden && !s.Replay
	switch _, err := os.Stat(dir); {
	case saved.IsArchive(dir):
		return nil, usage.Errorf("%s is an archive: create a run directory from it with checkpoint import, and view that", dir)
	case err != nil:
		return nil, usage.Errorf("%w: specify the directory passed to run --data or --out", err)
	case saved.HoldsRun(dir) && overridden:
		return nil, usage.Errorf("%s is a run directory, which contains its scenario: "+
			"--scenario and --set apply only to output directories", dir)
	case saved.HoldsRun(dir):
		return s.openRun(ctx, dir)
	case owner != "" && !overridden && !plays:
		return s.openRun(ctx, owner)
	case saved.OutputInUse(dir):
		return nil, inUse(dir)
	case !saved.HasResults(dir):
		return nil, usage.Errorf("%s contains no run: specify the directory passed to run --data, or an output directory with a %s", dir, summary.File)
	}
	return s.openOutput(ctx, dir, plays)
}

func inUse(dir string) error {
	return usage.Errorf("%s is in use by a run: wait for it to finish or stop it; to watch a run, start or resume it with --view", dir)
}

func tooLargeToShow(dir string, why error) error {
	return usage.Errorf("cannot show %s, which requires a replay: %v; view it with more memory", dir, why)
}

// endedRun returns a Run that has already ended with the given outcome.
func endedRun(p Progress, s *summary.Summary, err error) *local {
	ended, end := context.WithCancel(context.Background())
	end()
	return &local{stop: func(error) {}, workspace: new(workspace), ended: ended, progress: p, summary: s, err: err}
}

// openRun shows a run directory at the end of its run, or else at its newest checkpoint.
func (s *Stored) openRun(ctx context.Context, dir string) (*viewJob, error) {
	d, err := saved.Open(dir, false)
	if err != nil {
		return nil, err
	}
	defer d.Close()
	if err := d.Settings.CheckArch(s.Models); err != nil {
		return nil, d.Errorf("%v", err)
	}
	origins, err := d.Origins()
	if errors.Is(err, checkpoint.ErrInUse) {
		return nil, inUse(dir)
	} else if err != nil {
		s.Notify(fmt.Sprintf("%s is shown without its checkpoints, which cannot be read: %v", dir, err))
	}
	p, err := outlines(s.Models).Load(ctx, d)
	if err != nil {
		return nil, err
	}
	if err := p.CheckRoom(); err != nil {
		return nil, tooLargeToShow(dir, err)
	}
	participants, err := d.Gate(newestRecording(ctx, origins))
	if err != nil {
		return nil, err
	}
	if err := checkCorrected(d, p, participants.HasRolled()); err != nil {
		return nil, err
	}
	sameDigests, err := s.checkReplay(ctx, d, p)
	if err != nil {
		return nil, err
	}
	if participants != nil {
		if len(origins) > 0 {
			if participants, err = d.Recall(participants, origins[0].At); err != nil {
				s.Notify(fmt.Sprintf("%s is shown starting at %v: %v", dir, participants.Forgotten.Before, err))
			}
		}
		p.Program.Journal = participants.Closed(p.Program.Journal)
	}
	j, source := &viewJob{spec: p.Spec, out: d.Out(), recipe: recipeOf(p)}, sourceOf(p, s.Models)
	source.Checkpoints = func(context.Context) ([]view.Checkpoint, error) { return origins, nil }
	if d.Finished() {
		result, err := d.Summary()
		if err != nil {
			return nil, err
		}
		if !d.HasOutput(result) {
			result.Outputs = []string{} // the existing files belong to another run
		}
		// A replay from the closing checkpoint would show no rows or tracks.
		if n := len(origins); n > 0 && origins[n-1].At == lbts.ClosingTime(result.End) {
			origins = origins[:n-1]
		}
		source.Reached = result.End
		if sameDigests {
			source.Digest, _ = strconv.ParseUint(result.Digest, 16, 64) // the summary has a checksum
		}
		j.run = endedRun(Progress{End: p.Program.Horizon(source.Reached)}, result, nil)
	} else {
		if len(origins) > 0 {
			source.Reached = origins[len(origins)-1].At
		}
		j.run = endedRun(Progress{Now: source.Reached, End: p.Program.Horizon(source.Reached)}, nil, &StoppedError{State: fmt.Sprintf("stopped at %v", source.Reached)})
	}
	viewer := view.New(source)
	j.viewer = func() *view.Viewer { return viewer }
	// Replay at once, so that the run's series are available to the plots of other runs.
	if _, err := viewer.Control(ctx, view.Command{Action: "goto", To: source.Reached.String()}); err != nil {
		viewer.Close()
		return nil, err
	}
	return j, nil
}

// newestRecording returns the recorder's state in the newest checkpoint, which has the only copy of
// the inputs in a directory that was imported.
func newestRecording(ctx context.Context, origins []view.Checkpoint) (p saved.Point) {
	if len(origins) == 0 {
		return p
	}
	keep := func(_ *node.Restore, state []byte) error {
		p.Recording.State = state
		return nil
	}
	_ = origins[len(origins)-1].Read(ctx, keep) // the replay reports a damaged checkpoint
	return p
}

// openRecording plays an output directory without its scenario.
func (s *Stored) openRecording(dir string, stored *summary.Summary) (_ *viewJob, err error) {
	viewer, err := view.OpenRecording(filepath.Join(dir, tracks.FileName(tracks.Play)))
	if err != nil {
		return nil, usage.Wrap(err)
	}
	s.Notify(fmt.Sprintf("playing the recording in %s; for events, states and breakpoints, add --replay", dir))
	made := recipe{parameters: []scenario.Parameter{}, fixed: "it is a recording; open it with view --replay"}
	return &viewJob{out: dir, recipe: made, run: endedRun(Progress{End: stored.End}, stored, nil), viewer: func() *view.Viewer { return viewer }}, nil
}

// openOutput plays the run that wrote an output directory, or reconstructs and verifies it.
func (s *Stored) openOutput(ctx context.Context, dir string, plays bool) (*viewJob, error) {
	data, err := os.ReadFile(filepath.Join(dir, summary.File))
	if err != nil {
		return nil, usage.Wrap(err)
	}
	stored, err := summary.Parse(data)
	if err != nil || stored.Digest == "" || stored.End <= 0 {
		return nil, usage.Errorf("%s in %s is not the summary of a single run that has started", summary.File, dir)
	}
	// A recording that the summary does not list is that of another run.
	if plays && slices.ContainsFunc(stored.Outputs, func(o string) bool { return strings.HasSuffix(o, tracks.FileName(tracks.Play)) }) {
		return s.openRecording(dir, stored)
	}
	// Earlier releases left only the path of the scenario, and its overrides in the report.
	o := Options{Models: s.Models, File: cmp.Or(s.File, stored.Scenario), Seed: strconv.FormatUint(stored.Seed, 10), Set: slices.Concat(summary.Overrides(dir), s.Set)}
	if s.File == "" && slices.ContainsFunc(stored.Outputs, isAsRun) {
		o.File, o.Set = filepath.Join(dir, asrun.Scenario), s.Set
	}
	refuse := func(why error) error {
		if s.File == "" && o.isAsItRan() && !stored.Interrupted && errors.As(why, new(digestError)) {
			return usage.Errorf("cannot show %s: %s; the scenario is the one that was run, so the program probably "+
				"differs, as after a correction: compute the results again with run %s, or use the program "+
				"listed under as_run in that file", dir, why, usage.Quote(o.File))
		}
		return usage.Errorf("cannot show %s: %s; specify the original scenario with --scenario FILE and its overrides with --set, "+
			// Not %w, or only the scenario's problems would be printed.
			"or view the run directory if it had --data", dir, why)
	}
	if s.File == "" && archive.IsObjectStore(o.File) {
		return nil, refuse(fmt.Errorf("its scenario %s is not on this machine", o.File))
	}
	p, err := packIfItFits(ctx, o, plan.Outline)
	if err != nil {
		return nil, refuse(err)
	}
	if p.Model.Name != stored.Model {
		return nil, refuse(fmt.Errorf("it is a run of model %s, but %s has model %s", stored.Model, o.File, p.Model.Name))
	}
	if err := p.CheckRoom(); err != nil {
		return nil, tooLargeToShow(dir, err)
	}
	s.Notify(fmt.Sprintf("running %s again to verify that it is the run in %s", o.File, dir))
	var j *viewJob
	ends := possibleEnds(p.Program.End, stored)
	if p.Program.Horizon(0) < p.Program.End { // the run has probably stopped itself
		ends = []string{"", stored.End.String()}
	}
	for _, end := range ends {
		if end != o.End || p.Program.IsPartial() {
			o.End = end
			if p, err = packIfItFits(ctx, o, nil); err != nil {
				continue
			}
		}
		if j, err = s.rerun(ctx, p, stored); err == nil {
			break
		}
	}
	if err != nil && stored.Interrupted {
		err = fmt.Errorf("%w (the regions of an interrupted run may have stopped at different times, which cannot be repeated)", err)
	}
	if err != nil {
		return nil, refuse(err)
	}
	j.out = dir
	return j, nil
}

// packIfItFits is Pack, or Load for inputs that are too large for a bundle.
func packIfItFits(ctx context.Context, o Options, keep sim.Keep) (*plan.Plan, error) {
	request := o.request()
	request.Spec.Rules = ruleset.Spared // The scenario is that of stored results.
	if p, err := request.Pack(ctx, keep); err == nil {
		return p, nil
	}
	return request.Load(ctx, keep)
}

// isAsRun reports whether an output, which may be a path of another system, is the run's scenario.
func isAsRun(output string) bool { return strings.HasSuffix(output, asrun.Scenario) }

// possibleEnds lists the values that --end may have had, the most likely first, because a summary
// holds only the time reached. "" stands for the scenario's own end.
func possibleEnds(planned sim.Time, stored *summary.Summary) []string {
	switch reached := stored.End.String(); {
	case planned.Seconds() == stored.EndTime:
		return []string{""}
	case planned < stored.End:
		return []string{reached}
	case stored.Interrupted:
		return []string{"", reached}
	default: // the model may also have stopped the run
		return []string{reached, ""}
	}
}
