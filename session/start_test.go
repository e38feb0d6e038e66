package session

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

type startCase struct {
	name    string
	request startRequest
	facts   startFacts
	want    start
	// refusal is a part of the error, or empty if there is none.
	refusal string
}

func checkStarts(t *testing.T, cases []startCase) {
	t.Helper()
	for _, c := range cases {
		got, err := chooseStart(c.request, c.facts)
		if c.refusal != "" {
			if err == nil || !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("%s: got the error %v, want %q", c.name, err, c.refusal)
			}
		} else if err != nil || !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, %v\nwant %+v", c.name, got, err, c.want)
		}
	}
}

func TestTheStartOfARunThatIsNotInItsDirectory(t *testing.T) {
	run, resume := startRequest{hasFile: true}, startRequest{hasFile: true, resume: true}
	planned := saved.Settings{ID: "own", Hash: "own", Out: "here"}
	edited := saved.Settings{ID: "own", Hash: "edited"}
	other := saved.Settings{ID: "other", Hash: "other", Out: "there"}
	beside := func(s saved.Settings, after uint64, checkpoints int) startFacts {
		found := saved.Archived{Settings: s, After: after, Checkpoints: checkpoints}
		return startFacts{planned: planned, archived: &archivedRun{Archived: found, location: "a"}}
	}
	onlyForOldRuns := func(f startFacts) startFacts {
		f.refusal = errors.New("no new runs")
		return f
	}
	mismatched := beside(other, 3, 3)
	mismatched.archived.mismatch = errors.New("another seed")
	ahead := (&saved.AheadError{Where: "a", Number: 3}).Error()
	plain := start{kind: newRun, settings: planned}
	restores := start{kind: restored, settings: planned, archive: "a"}
	startsOver := plain
	startsOver.settings.After = 3
	adopts := start{kind: adopted, settings: other, archive: "a"}
	adopts.settings.Out = "here"
	adoptsLater := adopts
	adoptsLater.settings.After = 3

	checkStarts(t, []startCase{
		{"no archive", run, startFacts{planned: planned}, plain, ""},
		{"nothing to resume", resume, startFacts{planned: planned}, plain, ""},
		{"a refused scenario", resume, onlyForOldRuns(startFacts{}), start{}, "no new runs"},
		{"a named archive", startRequest{from: "b"}, startFacts{}, start{kind: restored, archive: "b"}, ""},
		{"an unused archive", run, beside(planned, 0, 0), plain, ""},
		{"a used archive", run, beside(planned, 3, 3), start{}, ahead},
		{"a checkpoint", resume, beside(planned, 3, 3), restores, ""},
		{"a checkpoint of a refused scenario", resume, onlyForOldRuns(beside(planned, 3, 3)), restores, ""},
		{"a checkpoint with another hash", resume, beside(edited, 3, 3), start{}, ahead},
		{"no checkpoint", resume, beside(planned, 3, 0), startsOver, ""},
		{"no checkpoint of a refused scenario", resume, onlyForOldRuns(beside(planned, 3, 0)), start{}, "no new runs"},
		{"another run", resume, mismatched, start{}, "another seed"},
		{"another ID, with a checkpoint", resume, beside(other, 3, 3), restores, ""},
		{"another ID, without one", resume, beside(other, 3, 0), adoptsLater, ""},
		{"another ID, unused", run, beside(other, 0, 0), adopts, ""},
		{"another ID, used", run, beside(other, 3, 0), start{}, ahead},
	})
}

func TestTheStartOfARunInItsDirectory(t *testing.T) {
	own, later := saved.Settings{Hash: "own"}, saved.Settings{Hash: "later"}
	dir, work, results := saved.Dir{Settings: own}, new(saved.Uncorrected), &summary.Summary{End: 10}
	unfinished := func(end *askedEnd) startFacts {
		return startFacts{stored: &storedRun{dir: dir, end: end}}
	}
	done := func(end *askedEnd) startFacts {
		if end != nil {
			end.summary = results
		}
		return startFacts{stored: &storedRun{dir: dir, isFinished: true, end: end}}
	}
	uncorrected := func(f startFacts) startFacts {
		f.stored.uncorrected = work
		return f
	}
	to := func(asked sim.Time) *askedEnd { return &askedEnd{stored: 10, asked: asked, settings: later} }
	blocked := func() *askedEnd { return &askedEnd{stored: 10, asked: 20, obstacle: errors.New("in the way")} }
	readsEnd := blocked()
	readsEnd.dependsOnEnd = true
	readsEnd.settings = later
	var resume startRequest
	file, withEnd := startRequest{hasFile: true, resume: true}, startRequest{setsEnd: true}
	extends := start{kind: extended, settings: later, continues: results}
	again := start{kind: computedAgain, settings: own, uncorrected: work}
	const isOver = "the run has finished and its files are in"

	checkStarts(t, []startCase{
		{"unfinished", resume, unfinished(nil), start{kind: resumed, settings: own}, ""},
		{"unfinished, changed", startRequest{changesResults: true}, unfinished(nil), start{kind: resumed, settings: own}, ""},
		{"unfinished, a later end", file, unfinished(to(20)), start{kind: resumed, settings: later}, ""},
		{"unfinished, an impossible end", file, unfinished(blocked()), start{}, "in the way: keep that end"},
		{"unfinished and uncorrected", resume, uncorrected(unfinished(nil)), again, ""},

		{"finished", resume, done(nil), start{kind: finished, settings: own}, ""},
		{"finished, changed", startRequest{changesResults: true}, done(nil), start{}, isOver},
		{"finished, a checkpoint", startRequest{picksCheckpoint: true}, done(nil), start{}, isOver},
		{"the same command", startRequest{hasFile: true, changesResults: true}, done(nil), start{kind: finished, settings: own}, ""},
		{"the same end", withEnd, done(to(10)), start{kind: finished, settings: own, ignoresEnd: true}, ""},
		{"an earlier end", withEnd, done(to(5)), start{}, isOver},
		{"a later end", withEnd, done(to(20)), extends, ""},
		{"a later end in the file", file, done(to(20)), extends, ""},
		{"an impossible end", withEnd, done(blocked()), start{}, "in the way: start a new run"},
		{"participants", withEnd, done(&askedEnd{stored: 10, asked: 20, hasParticipants: true}), start{}, "have left"},
		{"stopped by its model", withEnd, done(&askedEnd{stored: 15, asked: 20}), start{}, "itself has stopped"},
		{"a setup that reads the end", withEnd, done(readsEnd), extends, ""},
		{"that, and a checkpoint", startRequest{picksCheckpoint: true}, done(readsEnd), start{}, "--at cannot"},

		{"finished and uncorrected", resume, uncorrected(done(nil)), again, ""},
		{"uncorrected, changed", startRequest{changesResults: true}, uncorrected(done(nil)), start{}, isOver},
		{
			"uncorrected, a later end", withEnd, uncorrected(done(to(20))),
			start{kind: computedAgain, settings: later, uncorrected: work, continues: results}, "",
		},
	})
}
