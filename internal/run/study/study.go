// Package study carries what k8s run asks of a study to package k8s/client.
//
// A study is a run or a sweep in its place in a store. It outlasts the Jobs that work on it.
package study

import "github.com/simnode/simnode/scenario"

// An Order lets Client.CarryOut replace the Job of a study, and makes Client.FollowOrder keep to
// the Job that CarryOut has started or found.
type Order struct {
	// Fresh deletes the checkpoints and results of the study first.
	Fresh bool
	// Given is the scenario as the command describes it.
	Given scenario.Identity
	// AsBefore, unless nil, holds the objects of the release with the packed scenario of the
	// existing Job, which another program may have packed into other bytes.
	AsBefore []map[string]any
	// Identity is that of the Job which works for this order. CarryOut sets it.
	Identity string
}

// MemoryAdvice is the annotation of a pod that says what would help if the pod runs out of memory.
const MemoryAdvice = "simnode.io/memory-advice"
