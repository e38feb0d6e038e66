package chaos

import (
	"time"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
)

// keeping is sharing on a cluster that keeps ended jobs for a while, and expects all its workers.
func keeping(keep time.Duration, jobs []jobSettings, faults ...fault) scene {
	x := sharing(jobs, faults...)
	return scene{plan: x.plan, settings: func(r *stream, s *settings) {
		x.settings(r, s)
		s.keepEnded, s.limits = keep, nil
		s.config.ExpectedNodes, s.config.Horizon = sceneWorkers, 0
	}}
}

// changing returns a mutant that alters the commands for the team.
func changing(change func(c *control.Command)) Mutant {
	return Mutant{command: func(c control.Command, _ *control.State) control.Command {
		if c.Team != nil {
			change(&c)
		}
		return c
	}}
}

func endMutants() map[string]teamMutant {
	const long = time.Hour
	slow := jobSettings{nodes: 1, pace: 4, sequel: leaves}
	left := []jobSettings{{nodes: 1, sequel: leaves}, slow}
	timedOut := jobSettings{nodes: 1, pace: 4, timeLimit: time.Second, trace: true}
	nothing := &team.Command{Protect: &team.Protect{}}
	lateJob := scene{
		settings: func(r *stream, s *settings) {
			keeping(long, []jobSettings{{nodes: 1}, {}}).settings(r, s)
			s.jobs[1].at = 15 * time.Second
		},
		plan: func(_ *stream, p *plan) {
			p.faults = []fault{{kind: crash, a: sceneLeaders, at: 10 * time.Second}, {kind: elect, at: 12 * time.Second}}
		},
	}
	return map[string]teamMutant{
		"a job expires early": {changing(func(c *control.Command) {
			if c.Team.Expire != nil {
				c.At += long.Milliseconds()
			}
		}), keeping(long, left), "job-1 is gone"},
		"a job never expires": {changing(func(c *control.Command) {
			if c.Team.Expire != nil {
				c.At = 0
			}
		}), keeping(time.Second, left), "job-1 stays"},
		"a deletion does nothing": {changing(func(c *control.Command) {
			if c.Team.Delete != nil {
				c.Team = nothing
			}
		}), keeping(long, []jobSettings{{nodes: 1, sequel: deletes}, slow}), "job-1 stays"},
		"only failed jobs are kept": {Mutant{command: func(c control.Command, _ *control.State) control.Command {
			c.Before12 = true
			return c
		}}, keeping(long, left), "is kept until 0"},
		"a job takes no closing checkpoint": {
			Mutant{show: func(j *control.Job) { j.Closing = false }},
			keeping(long, []jobSettings{{nodes: 1, sequel: extends}}), "without a closing checkpoint",
		},
		"a stop takes no checkpoint": {
			Mutant{times: func(c *control.Config) { c.Disposable = true }},
			keeping(long, []jobSettings{timedOut}), "its last checkpoint is at",
		},
		"a resumed job keeps its end": {Mutant{command: func(c control.Command, _ *control.State) control.Command {
			if c.Resume != nil {
				c.Resume = &team.Resume{Job: c.Resume.Job}
			}
			return c
		}}, keeping(long, []jobSettings{{nodes: 1, sequel: extends}}), "the undisturbed run"},
		"a resumed job keeps its time limit": {
			Mutant{show: func(j *control.Job) { j.Spec.TimeLimit = min(j.Spec.TimeLimit, 1000) }},
			keeping(long, []jobSettings{timedOut}), "is out of time again",
		},
		"the queue waits for a lost node": {changing(func(c *control.Command) {
			if c.Team.Form != nil {
				c.Team = nothing
			}
		}), lateJob, "though job-2 could use it"},
	}
}
