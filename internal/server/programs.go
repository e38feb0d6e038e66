package server

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// isOfOwnModel reports whether a bundle may run a user's own model or part.
func (n *Node) isOfOwnModel(bundle []byte, spec control.Spec) bool {
	isOwn := func(m sim.Model) bool { return !arithmetic.IsBuiltIn(m) }
	if !slices.ContainsFunc(n.config.Models, isOwn) {
		return false
	}
	given, err := readSubmitted(bundle, spec)
	if err != nil {
		return false
	}
	model, ok := scenario.BundleModel(given.Bundle, scenario.Options{Models: n.config.Models, Set: given.Set})
	return !ok || isOwn(model)
}

func ownProgram() team.Program { return team.Program(version.SharedBuild()) }

// programs returns the programs of this node and of the workers.
func (n *Node) programs() team.Programs {
	nodes := slices.Clone(n.nodes.all())
	if n.config.disposable != nil {
		// A rank that has just joined is not yet listed as alive.
		for i := range nodes {
			nodes[i].Alive = true
		}
	}
	return control.ProgramsOf(nodes, ownProgram())
}

// bindToPrograms keeps a job of a user's own model on the programs that the nodes now have.
//
// If another program has submitted or computed a job with the same key, that job's answer is not the
// one that the client asks for. The job then gets a key that is derived from both programs.
func (n *Node) bindToPrograms(job *control.Submit, bundle []byte) {
	if n.config.takesAnyProgram || !n.isOfOwnModel(bundle, job.Spec) {
		return
	}
	job.Programs = n.programs()
	build := buildOfClient(job.Client)
	isOthers := func(j *control.Job) bool {
		hasOtherClient := !slices.Contains([]string{build, ""}, buildOfClient(j.Client))
		hasOtherNodes := len(j.Programs) > 0 && !slices.Contains(j.Programs, ownProgram())
		return j.Key == job.Key && (hasOtherClient || hasOtherNodes)
	}
	if job.Key != "" && build != "" && slices.ContainsFunc(n.machine.state.Load().Jobs, isOthers) {
		job.Key = fmt.Sprintf("%.30s~%.16s", job.Key, stored.Hash([]byte(job.Key+build+string(ownProgram()))))
	}
}

// buildOfClient returns the build in a Job.Client, or "" if the client has not identified itself.
func buildOfClient(encoded string) string {
	if client, _ := session.DecodeSubmitter(encoded); client != nil {
		return client.Sample.Build
	}
	return ""
}
