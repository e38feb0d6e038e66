// Package study carries what k8s run asks of a study to package k8s/client.
//
// A study is a run or a sweep in its place in a store. It outlasts the Jobs that work on it.
package study

import (
	"context"

	"github.com/simnode/simnode/scenario"
)

// An Order lets Client.CarryOut replace the Job of a study, and makes Client.FollowOrder keep to
// the Job that CarryOut has started or found.
type Order struct {
	// Fresh deletes the checkpoints and results of the study first.
	Fresh bool
	// Resume lets the pods use the work of another program.
	Resume bool
	// ResumeBuild is the BUILD of --resume, or "".
	ResumeBuild string
	// User gives the order. It may replace the study of another owner only with TakeOver.
	User     Owner
	TakeOver bool
	// Program is that of the command. It is nil for a built-in model, whose work any program may use.
	Program *Program
	// CheckResume returns a usage error if the spot check would refuse the work of a program, whose
	// results will be at the given location. It must be set with Resume.
	CheckResume func(ctx context.Context, ask Ask, results string, by Program) error
	// AllowLaterEnd is nil for a sweep. It takes the error with which scenario.Match has told a stored
	// run from the given one, and returns nil if the given one only continues it to a later end.
	AllowLaterEnd func(stored, given scenario.Identity, differs error) error
	// Command returns a k8s command line for the same cluster. It must be set with Program.
	Command func(words ...string) string
	// Given is the scenario as the command describes it.
	Given scenario.Identity
	// AsBefore, unless nil, holds the objects of the release with the packed scenario of the
	// existing Job, which another program may have packed into other bytes.
	AsBefore []map[string]any
	// Identity is that of the Job which works for this order. CarryOut sets it.
	Identity string
}

// IsOther reports whether the work of a program is, or may include, another's than the order's.
func (o *Order) IsOther(p Program) bool {
	return o.Program != nil && (!o.Program.Is(p) || (p.Resumed && !o.Resume))
}

// Owner names the user who has started a study. It is empty if that is not known, as for the studies
// of Helm, of plain manifests and of earlier releases.
type Owner string

// Admits reports whether a user may replace or delete the owner's study without taking it over.
func (o Owner) Admits(user Owner) bool { return o == "" || o == user }

// MemoryAdvice is the annotation of a pod that says what would help if the pod runs out of memory.
const MemoryAdvice = "simnode.io/memory-advice"
