// Package spotcheck decides whether this program may use a run that another program has stored,
// and what the result must then say. Scenario.Check is that decision for resumes, jobs, ranks, forks
// and views.
//
// A Sample describes a program, and holds hashes of the start of the run. It is stored with the
// run's checkpoints and its end. Another executable first compares the declarations and the
// corrections of the model, and then repeats the start. If the declarations differ, it compares
// the two starts by name.
//
// A repetition misses an edit that takes effect later, so it can only show that programs differ. A
// sample therefore also lists the builds that have computed its run, and the summary names them.
package spotcheck

import (
	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/sim"
)

// Sample describes the last program of a run, and the programs before it. The zero value stands
// for a release that stored no sample.
type Sample struct {
	// Build is the hash of the executable, and Program its version.
	Build   string `json:"build"`
	Program string `json:"program"`
	// Commit is version.Commit.
	Commit string `json:"commit,omitempty"`
	// Origin is that of Build. Older samples have none.
	Origin *version.Origin `json:"origin,omitempty"`
	// Model is the name of the model. Older samples have none, and no ModelVersion.
	Model        string `json:"model,omitempty"`
	ModelVersion int    `json:"model_version,omitempty"`
	// Others lists the other builds that have computed parts of the run.
	Others []Build `json:"others,omitempty"`
	// MayDiffer is set if some build has not been shown to agree with the other builds over the
	// whole run.
	MayDiffer bool `json:"may_differ,omitempty"`
	// Skipped is set if one of the builds was not compared at all.
	Skipped bool `json:"skipped,omitempty"`
	Start
	// ByName has the hashes of the start that remain comparable after an edit of the declarations.
	// Older samples and those of clients have none.
	ByName schema.Hashes `json:"by_name,omitempty"`
	// SetupEvents and StartEvents are the packed schedules of setup, and of the handlers of OnStart
	// within the sample. Older samples and those of clients have none.
	SetupEvents []byte `json:"setup_events,omitempty"`
	StartEvents []byte `json:"start_events,omitempty"`
	// Declarations is nil in older samples and in those of clients.
	Declarations *Declarations `json:"declarations,omitempty"`
	// Corrections is the length of the model's Corrections.
	Corrections int `json:"corrections,omitempty"`
	// Rules is the rule version of the run. Older samples have none; see RuleVersion.
	Rules ruleset.Version `json:"rules,omitempty"`
	// Arithmetic is the label of arithmetic.Of. Older samples have none.
	Arithmetic string `json:"arithmetic,omitempty"`
	// Changes lists, oldest first, the changes of program that the result must mention.
	Changes []Change `json:"changes,omitempty"`
	// Mixed is the warning that older samples have in place of Changes. It is only passed on.
	Mixed string `json:"mixed,omitempty"`
	// Corrected is the line that says why the run has been computed again, or empty.
	Corrected string `json:"corrected,omitempty"`
	// ResultsBy is set if a program has computed the results of the finished run anew. All else then
	// still describes the programs that ran the events.
	ResultsBy *Build `json:"results_by,omitempty"`
	// Keepers lists the members of a job that have set their earlier work aside for a repeat.
	Keepers []string `json:"keepers,omitempty"`
	// Holder has a meaning only in the sample of a job; see Member.
	Holder string `json:"holder,omitempty"`
}

// identify returns a sample that only names this program and its model.
func identify(m sim.Model) *Sample {
	return &Sample{
		Build:        version.Build(),
		Program:      version.Program(),
		Commit:       version.Commit(),
		Origin:       new(version.ThisOrigin()),
		Model:        m.Name,
		ModelVersion: m.Version,
		Corrections:  len(m.Corrections),
	}
}

// IsOwn reports whether this executable has taken the sample.
func (s *Sample) IsOwn() bool { return s.Build != "" && s.Build == version.Build() }

// HasOwnResults reports whether the stored results of a finished run come from this executable, or
// from another build of its commit.
func (s *Sample) HasOwnResults() bool {
	by := s.ownBuild()
	if s.ResultsBy != nil {
		by = *s.ResultsBy
	}
	return by.Hash != "" && by.String() == ThisBuild().String()
}

// WithOwnResults returns a copy of the sample for which HasOwnResults holds.
func (s *Sample) WithOwnResults() *Sample {
	next := *s
	next.ResultsBy = new(ThisBuild())
	return &next
}
