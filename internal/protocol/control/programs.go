package control

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/internal/protocol/team"
)

// A user's own model is compiled into the nodes' program, so a restart can replace it. A job of such
// a model therefore runs only on the programs that the nodes had when it was submitted, or when its
// owner last resumed it.

// ProgramsOf returns the value of Job.Programs that admits own and all workers among nodes.
func ProgramsOf(nodes []Node, own team.Program) team.Programs {
	programs := team.Programs{own}
	for _, n := range ableOf(nodes) {
		if !slices.Contains(programs, n.Program) && len(programs) < team.MaxPrograms {
			programs = append(programs, n.Program)
		}
	}
	slices.Sort(programs)
	return programs
}

// lacksProgram reports whether a node has none of the job's programs.
func (j *Job) lacksProgram(n Node) bool {
	return len(j.Programs) > 0 && !slices.Contains(j.Programs, n.Program)
}

// wantsNodes reports whether the job would run as soon as it got nodes, without a command from a
// user.
func (j *Job) wantsNodes() bool {
	isHalted := j.Phase == Suspended && j.Cause != LacksNodes
	return !j.Phase.Ended() && j.Phase != Stopping && !isHalted
}

// firstWithoutProgram returns the first job that wants nodes, while all workers have another
// program. It returns nil if there is none.
func firstWithoutProgram(jobs []*Job, nodes []Node) *Job {
	workers := ableOf(nodes)
	for _, j := range jobs {
		if len(workers) > 0 && j.wantsNodes() && count(workers, j.lacksProgram) == len(workers) {
			return j
		}
	}
	return nil
}

// setAsideWithoutProgram suspends a job that has lost its program.
func (c *Coordinator) setAsideWithoutProgram(job *Job) {
	const reason = "the nodes now have another program, whose model may differ"
	what := fmt.Sprintf("program/%s/%d", job.ID, job.Epoch)
	if c.losingProgram.what != what {
		c.note(Warn, job.ID+" is suspended: "+reason, "job", job.ID)
	}
	aside := &SetAside{Job: job.ID, Epoch: job.Epoch, Cause: team.OtherProgram, Reason: reason}
	c.proposeBy(&c.losingProgram, what, Command{SetAside: aside})
}
