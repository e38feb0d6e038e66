// Package attempts records each start of a rank, or of a part of a sweep, and how it ended. The
// records are in the store of the work, the archive of a run or the output of a sweep, so they
// outlive pods and their logs. They also limit how often work that never advances is started.
//
// A store has one small object for each attempt, named Dir/TIME-NAME.json. Only the process that it
// describes writes it, so no lock is needed.
package attempts

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/diagnosis"
)

// Record describes one attempt. Its text comes from a store, and may contain any characters.
type Record struct {
	// Name is the name of the rank, or part-I.
	Name string `json:"name"`
	// Job is the scheduler's ID of the job, such as the UID of a Kubernetes Job. It may be empty.
	Job     string    `json:"job,omitempty"`
	Started time.Time `json:"started"`
	// Progress stands for the work that was stored at the start. It is empty if that is unknown.
	Progress string `json:"progress,omitempty"`
	// Fruitless counts the attempts just before this one that ended early with no progress stored.
	Fruitless int `json:"fruitless,omitempty"`
	// Waiting is set while the process has no work: it waits for others, or its run is paused.
	Waiting bool `json:"waiting,omitempty"`
	// Notes say why a rank left a cluster. Each starts with the time.
	Notes []string `json:"notes,omitempty"`
	// Owner is the user for whom the process works, if that is known.
	Owner string `json:"owner,omitempty"`
	// Builds and Commit are version.Builds and version.Commit. Earlier releases store neither.
	Builds []string `json:"builds,omitempty"`
	Commit string   `json:"commit,omitempty"`
	// Resume is set if the process may use the work of other programs.
	Resume bool `json:"resume,omitempty"`
	// Rebuilt is set if the process is a new program, which cannot use the work of the attempt before.
	Rebuilt bool `json:"rebuilt,omitempty"`
	// Unmerged is set if a part is done, but has left the results to another part.
	Unmerged bool `json:"unmerged,omitempty"`
	// Complete is set if a part has found the results of its sweep, which another has written.
	Complete bool `json:"complete,omitempty"`
	// End is nil if the process is still running, was killed or has crashed.
	End *End `json:"end,omitempty"`
}

// End is how a process ended.
type End struct {
	At time.Time `json:"at"`
	// Code is the exit code.
	Code int `json:"code"`
	// Message is the text of the termination message.
	Message   string              `json:"message"`
	Diagnosis diagnosis.Diagnosis `json:"diagnosis,omitzero"`
}

// The exit codes after which a scheduler starts a process again.
const (
	// CodeStorage means that the process's disk or the store failed.
	CodeStorage = 74
	// CodeStopped means that it was asked to stop.
	CodeStopped = 75
)

// final reports whether the attempt ended its work, with or without success. Any later attempt was
// asked for by a user.
func (r *Record) final() bool {
	return r.End != nil && r.End.Code != CodeStorage && r.End.Code != CodeStopped
}

// Outcome says how an attempt ended, given that its process is gone. It may have several lines.
func (r *Record) Outcome() string {
	if r.End == nil {
		return "killed without warning (for example, out of memory or machine lost), or crashed"
	}
	return fmt.Sprintf("exit code %d: %s", r.End.Code, r.End.Message)
}

// History is what a store knows about attempts.
type History struct {
	// Records holds the last few attempts of each name, oldest first.
	Records []Record `json:"records"`
	// Notes holds the notes of all records and those of earlier releases, oldest first.
	Notes []string `json:"notes,omitempty"`
}

// LastJob returns the Job of the newest attempt, or "".
func (h *History) LastJob() string {
	if len(h.Records) == 0 {
		return ""
	}
	return h.Records[len(h.Records)-1].Job
}

// Latest returns the last attempt of each rank or part of a job, ordered by name.
func (h *History) Latest(job string) (latest []Record) {
	seen := map[string]bool{}
	for _, r := range slices.Backward(h.Records) {
		if r.Job == job && !seen[r.Name] {
			seen[r.Name], latest = true, append(latest, r)
		}
	}
	slices.SortFunc(latest, func(a, b Record) int { // part-2 comes before part-10
		return cmp.Or(cmp.Compare(len(a.Name), len(b.Name)), strings.Compare(a.Name, b.Name))
	})
	return latest
}

// Cause returns the attempt that best explains why a job has failed: the first that failed the
// work, or else one whose storage failed, or else one without an end. It returns nil if all ranks
// or parts are done or were asked to stop, as they are when another one fails.
func (h *History) Cause(job string) *Record {
	failed := slices.DeleteFunc(h.Latest(job), func(r Record) bool {
		return r.End != nil && (r.End.Code == 0 || r.End.Code == CodeStopped)
	})
	if len(failed) == 0 {
		return nil
	}
	order := func(r Record) (int, time.Time) {
		switch {
		case r.final():
			return 0, r.End.At
		case r.End != nil:
			return 1, r.End.At
		}
		return 2, r.Started
	}
	return new(slices.MinFunc(failed, func(a, b Record) int {
		kindA, timeA := order(a)
		kindB, timeB := order(b)
		return cmp.Or(cmp.Compare(kindA, kindB), cmp.Compare(b.Fruitless, a.Fruitless), timeA.Compare(timeB))
	}))
}
