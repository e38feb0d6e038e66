package session

import (
	"fmt"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// This file chooses how a run on this machine starts, and touches neither a disk nor a model.
// start_facts.go gathers what the choice needs, and open.go carries the choice out.

// startKind is a way in which a run starts.
type startKind int

const (
	// newRun begins the scenario file.
	newRun startKind = iota
	// restored fills the run directory from a checkpoint in an archive. As after adopted, the start
	// is then chosen again, for the run in that directory.
	restored
	// adopted gives the run directory the scenario of an archive, but no checkpoint. The run starts
	// over, but an archive never changes its scenario.
	adopted
	// resumed continues an unfinished run, perhaps to a later end.
	resumed
	// extended continues a finished run to a later end.
	extended
	// computedAgain begins a stored run again, because a correction of simnode can affect it.
	computedAgain
	// finished handles no event, and only gives the results of a finished run.
	finished
)

// start is the result of chooseStart.
type start struct {
	kind startKind
	// settings are those that the run directory gets. A restored run takes only Out from them.
	settings saved.Settings
	// archive is the source of a run that is restored or adopted.
	archive string
	// uncorrected is the earlier work of a run that is computed again.
	uncorrected *saved.Uncorrected
	// continues is the summary of a finished run that gets a later end, or nil.
	continues *summary.Summary
	// ignoresEnd is set if Options.End only repeats the end of a finished run.
	ignoresEnd bool
}

// startRequest is what the options ask of a start.
type startRequest struct {
	// hasFile is set if a scenario file describes the whole run. Otherwise the options are changes to
	// a stored run.
	hasFile bool
	// resume and from are Options.Resume and Options.From.
	resume bool
	from   string
	// picksCheckpoint is set by Options.At, and setsEnd by Options.End.
	picksCheckpoint, setsEnd bool
	// changesResults is set if any other option may change the output of a stored run.
	changesResults bool
}

// startFacts is what a start finds. If there is a stored run, the other fields are zero.
type startFacts struct {
	// stored is the run in the run directory, if the options ask to continue it.
	stored *storedRun
	// planned has the settings of a new run of the scenario file.
	planned saved.Settings
	// refusal is Plan.Refusal of that file.
	refusal error
	// archived is the run in the archive that the new run would write to, or nil.
	archived *archivedRun
}

// archivedRun is the run in an archive.
type archivedRun struct {
	saved.Archived
	// location is the archive as the checkpoint policy names it.
	location string
	// bundle and mismatch are set only if the run's ID is not the planned one. mismatch says why the
	// scenario file does not describe the run, and is nil if it does.
	bundle   []byte
	mismatch error
}

// storedRun is the run in a run directory.
type storedRun struct {
	// dir has its path, and its settings with the corrections of this program.
	dir        saved.Dir
	isFinished bool
	// uncorrected is its work if that must be computed again, and otherwise nil.
	uncorrected *saved.Uncorrected
	// end is nil unless the options name an end that may be another.
	end *askedEnd
}

// askedEnd compares a stored run with the same run at the end that the options ask for.
type askedEnd struct {
	stored, asked sim.Time
	// settings are those of the run with the asked end.
	settings saved.Settings
	// summary is nil unless the run has finished.
	summary         *summary.Summary
	hasParticipants bool
	// dependsOnEnd is set if the model's setup reads the end.
	dependsOnEnd bool
	// obstacle is plan.CheckSameRun for a finished run, and plan.CheckLaterEnd for any other.
	obstacle error
}

// chooseStart decides how a run starts, or refuses it.
func chooseStart(r startRequest, f startFacts) (start, error) {
	switch {
	case f.stored != nil:
		return f.stored.start(r)
	case r.from != "":
		return start{kind: restored, archive: r.from}, nil
	case f.archived != nil:
		return f.startBesideArchive(r)
	}
	return start{kind: newRun, settings: f.planned}, f.refusal
}

func (f startFacts) startBesideArchive(r startRequest) (start, error) {
	a, settings := f.archived, f.planned
	hasOwnID := a.Settings.ID == settings.ID
	isSameRun := !hasOwnID || a.Settings.Hash == settings.Hash
	startsOver := r.resume && a.Checkpoints == 0
	switch {
	case a.mismatch != nil:
		other := &archive.OtherRunError{Where: a.Where, Have: a.Settings.ID, Want: settings.ID}
		return start{}, usage.Errorf("%w (%v)", other, a.mismatch)
	case r.resume && a.Checkpoints > 0 && isSameRun:
		return start{kind: restored, settings: settings, archive: a.location}, nil
	case a.After > 0 && !startsOver:
		return start{}, usage.Wrap(&saved.AheadError{Where: a.location, Number: a.After})
	case hasOwnID:
		settings.After = a.After
		return start{kind: newRun, settings: settings}, f.refusal
	}
	settings = a.Settings
	settings.Out = f.planned.Out
	settings.Policy = f.planned.Policy
	settings.Participants = f.planned.Participants
	settings.After = a.After
	return start{kind: adopted, settings: settings, archive: a.location}, nil
}

func (run *storedRun) start(r startRequest) (start, error) {
	s := start{settings: run.dir.Settings, uncorrected: run.uncorrected}
	switch end := run.end; {
	case end == nil:
	case end.asked == end.stored && !r.hasFile:
		s.ignoresEnd = true // A repeated command gets the summary again.
	case run.isFinished && end.asked <= end.summary.End:
	default:
		if err := end.refusal(r); err != nil {
			return start{}, run.dir.Errorf("%w", err)
		}
		s.settings = end.settings
		s.continues = end.summary
	}
	staysFinished := run.isFinished && s.continues == nil
	asksForChange := r.changesResults || r.picksCheckpoint || (r.setsEnd && !s.ignoresEnd)
	switch {
	case staysFinished && asksForChange && !r.hasFile:
		return start{}, run.dir.Errorf("the run has finished and its files are in %s: "+
			"continue it with a later --end, or start a new one with run", run.dir.Out())
	case run.uncorrected != nil:
		s.kind = computedAgain
	case staysFinished:
		s.kind = finished
	case run.isFinished:
		s.kind = extended
	default:
		s.kind = resumed
	}
	return s, nil
}

// refusal says why the run cannot get the asked end, or is nil.
func (e *askedEnd) refusal(r startRequest) error {
	if e.summary == nil && e.obstacle != nil {
		return fmt.Errorf("its run ends at %v, and cannot be continued to %v: %v: keep that end, or "+
			"start over with %w", e.stored, e.asked, e.obstacle, diagnosis.Flag("--fresh"))
	}
	if e.summary == nil {
		return nil
	}
	var why string
	switch {
	case e.hasParticipants:
		why = "its participants have left"
	case e.summary.End < e.stored:
		why = "the model itself has stopped it"
	case e.dependsOnEnd && r.picksCheckpoint:
		why = dependsOnEnd(e.settings.Model) + ", so --at cannot be used"
	case e.dependsOnEnd, e.obstacle == nil: // The former runs from its beginning; see findPoint.
		return nil
	default:
		why = e.obstacle.Error()
	}
	return fmt.Errorf("the run has finished at %v, and cannot be continued to %v: %s: "+
		"start a new run with that end", e.summary.End, e.asked, why)
}

func dependsOnEnd(model string) string {
	return fmt.Sprintf("the setup of model %s depends on the end", model)
}
