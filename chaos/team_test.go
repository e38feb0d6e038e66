package chaos

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/team"
)

// sharing returns a scene in which one owner submits a short job every two seconds.
func sharing(jobs []jobSettings, faults ...fault) scene {
	return scene{
		settings: func(_ *stream, s *settings) {
			s.jobs = slices.Clone(jobs)
			for i := range s.jobs {
				j := &s.jobs[i]
				j.program, j.owner = 1, "ann"
				j.at = time.Duration(2*i) * time.Second
			}
			s.timeSlice, s.sliceEvents = time.Millisecond, 64
			s.tick = 100 * time.Millisecond
			s.config.PauseLimit = 3 * time.Second
			s.limits = []limitChange{{SetLimits: team.SetLimits{Owner: "ann", Limits: team.Limits{Nodes: 3}}}}
		},
		plan: func(_ *stream, p *plan) { p.faults = faults },
	}
}

// teamMutant is a bug in how jobs share nodes, with a scene that shows it and the check that must
// find it.
type teamMutant struct {
	Mutant
	scene   scene
	finding string
}

func shareMutants() map[string]teamMutant {
	one := jobSettings{nodes: 1, maxNodes: 1, pace: 4}
	twoSmall := sharing([]jobSettings{one, one})
	limitedToOne := func(least int) scene {
		return scene{settings: func(r *stream, s *settings) {
			sharing([]jobSettings{{nodes: least}}).settings(r, s)
			s.limits[0].Limits.Nodes = 1
			s.jobs[0].at = 2 * time.Second
		}}
	}
	forgetsLimits := Mutant{command: func(c control.Command, _ *control.State) control.Command {
		if c.Team != nil && c.Team.SetLimits != nil {
			c.Team = &team.Command{SetLimits: &team.SetLimits{Owner: "nobody"}}
		}
		return c
	}}
	return map[string]teamMutant{
		"a job gets the node of another": {Mutant{start: func(j *control.Job, s *control.State) {
			if others := activeJobs(s); len(others) > 0 {
				j.Members = others[0].Members
			}
		}}, twoSmall, "both have node"},
		"a process keeps its last job": {
			Mutant{lie: "job not dropped"},
			sharing([]jobSettings{{nodes: 3}, {nodes: 3}}), "before it dropped another job",
		},
		"a member gets no region": {
			Mutant{start: func(j *control.Job, _ *control.State) { j.Owner = make([]int, len(j.Owner)) }},
			sharing([]jobSettings{{nodes: 2}}), "no region on it",
		},
		"a job grows beyond a limit":       {forgetsLimits, limitedToOne(1), "beyond the limit of 1"},
		"a job is accepted beyond a limit": {forgetsLimits, limitedToOne(2), "is accepted beyond"},
		"the greatest number is ignored": {
			Mutant{show: func(j *control.Job) { j.Team.MaxNodes = 0 }},
			twoSmall, "more than its greatest number",
		},
		"the least number is ignored": {
			Mutant{show: func(j *control.Job) { j.Spec.Nodes = 1 }},
			sharing([]jobSettings{{nodes: 2, maxNodes: 2, pace: 4}, {nodes: 3}}), "though it needs 3 nodes",
		},
	}
}

func turnMutants() map[string]teamMutant {
	long := jobSettings{nodes: 1, maxNodes: 1, pace: 0.5}
	all := jobSettings{nodes: 3, pace: 4}
	return map[string]teamMutant{
		"jobs run one at a time": {Mutant{command: func(c control.Command, s *control.State) control.Command {
			if len(activeJobs(s)) > 0 {
				c.Turn = nil
			}
			return c
		}}, sharing([]jobSettings{long, {nodes: 1}}), "though job-2 could use it"},
		"jobs do not grow": {
			Mutant{show: func(j *control.Job) { j.Team.MaxNodes = 1 }},
			sharing([]jobSettings{{nodes: 1, pace: 0.5}}), "though job-1 could use it",
		},
		"a job that has passed another does not make way": {
			Mutant{show: func(j *control.Job) { j.Team.Passed = nil }},
			scene{settings: func(r *stream, s *settings) {
				sharing([]jobSettings{{nodes: 1, maxNodes: 1, pace: 2}, all, long}).settings(r, s)
			}}, "job-2 has waited for",
		},
		"a later job outranks an earlier one": {
			Mutant{show: func(j *control.Job) { j.Spec.Priority = int(control.JobNumber(j.ID)) }},
			sharing([]jobSettings{all, all}), "whose priority is no higher",
		},
		"a job is suspended where it could shrink": {
			Mutant{show: func(j *control.Job) { j.Spec.Nodes = max(j.Spec.Nodes, len(j.Members)) }},
			sharing([]jobSettings{{nodes: 1, pace: 4}, {nodes: 1, priority: 1}}), "could start without that",
		},
		"a short pause costs a job its nodes": {
			Mutant{times: func(c *control.Config) { c.PauseLimit = time.Millisecond }},
			sharing([]jobSettings{{nodes: 3, pace: 4, leftPaused: true}, all}), "after a pause of only",
		},
		"the loss of any node rolls every job back": {Mutant{hear: func(p *process, h control.Heard) control.Heard {
			isDead := func(h *host) bool { return h.p == nil }
			if control.ForCoordinator(h.Message) && slices.ContainsFunc(p.w.hosts, isDead) {
				h.Message = &control.Broken{Header: *h.Message.Head(), Elsewhere: true}
			}
			return h
		}}, sharing(
			[]jobSettings{{nodes: 1, maxNodes: 1, pace: 2}, {nodes: 1, maxNodes: 1, pace: 2}},
			fault{kind: crash, a: sceneLeaders, at: 4 * time.Second, lasts: time.Second},
		), "have had no fault"},
	}
}

// Each mutant is caught by the check that is meant for it, in a scene that passes without it.
func TestMutantsOfSharingAreCaught(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	refs := newReferences()
	for _, mutants := range []map[string]teamMutant{shareMutants(), turnMutants(), endMutants()} {
		for name, m := range mutants {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				for _, mutant := range []*Mutant{&m.Mutant, nil} {
					w := m.scene.world(1, refs)
					w.mutant = mutant
					w.run()
					if mutant == nil && w.wrong != "" {
						t.Errorf("the scene goes wrong without the mutant: %s", w.wrong)
					}
					if mutant != nil && !strings.Contains(w.wrong, m.finding) {
						t.Errorf("got the finding %q, want %q", w.wrong, m.finding)
					}
				}
			})
		}
	}
}

func TestRestartOfOneJobsNodeSuspendsNoOtherJob(t *testing.T) {
	t.Parallel()
	jobs := []jobSettings{{nodes: 1, maxNodes: 1, pace: 3, priority: 1}, {nodes: 2, pace: 3}}
	restart := fault{kind: crash, a: sceneLeaders, at: 3 * time.Second, lasts: 10 * time.Millisecond}
	x := sharing(jobs, restart)
	list := scene{plan: x.plan, settings: func(r *stream, s *settings) {
		x.settings(r, s)
		s.capacities = nil
		s.tick, s.config.PingEvery = 20*time.Millisecond, 20*time.Millisecond
		s.gossipEvery, s.config.SilentAfter = 900*time.Millisecond, time.Second
	}}.run(t)
	some(t, list, "jobs beside a rollback", func(w *world) uint64 { return w.shares.Spared })
	none(t, list, "suspensions", func(w *world) uint64 { return w.queueCounts.Outranked })
}

// outrankedInRollback returns a scene whose first job loses a node just before a job of a higher
// priority asks for one.
func outrankedInRollback(setup time.Duration, more ...fault) scene {
	jobs := []jobSettings{{nodes: 3, pace: 3}, {nodes: 1, priority: 1}}
	return scene{
		settings: func(r *stream, s *settings) {
			sharing(jobs).settings(r, s)
			s.jobs[1].at = 4 * time.Second
			s.setup, s.config.HolderWait = setup, time.Hour
			s.refusedAfter = 0 // which could end the job before the loss
		},
		plan: func(_ *stream, p *plan) {
			loss := fault{kind: crash, a: sceneLeaders, at: 3900 * time.Millisecond, lasts: time.Second}
			p.faults, p.fromJob = append(more, loss), false
		},
	}
}

func TestJobThatRollsBackMakesWayAtOnce(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	for _, phase := range []control.Phase{control.Running, control.Initialising} {
		setup := map[control.Phase]time.Duration{control.Initialising: 3 * time.Second}[phase]
		some(t, outrankedInRollback(setup).run(t), "jobs back in the queue while "+string(phase), func(w *world) uint64 {
			isBack := func(s *control.State) bool {
				job := s.Job("job-1")
				return job != nil && job.Away && job.Phase == phase && job.Newest() == nil
			}
			if slices.ContainsFunc(w.log.states, isBack) {
				return 1
			}
			return 0
		})
	}
}

func TestStoppingJobThatRollsBackKeepsItsResults(t *testing.T) {
	t.Parallel()
	for _, w := range outrankedInRollback(0, fault{kind: stop, at: 3950 * time.Millisecond}).run(t) {
		if job := w.log.last().Jobs[0]; job.Result == nil || job.Recoveries == 0 {
			t.Errorf("seed %d: %s has no result after %d rollbacks: %s", w.seed, job.ID, job.Recoveries, job.Reason)
		}
	}
}

// timeOfJobs returns the time from the submission of so many equal jobs of one node each, on five
// nodes, until the last has ended.
func timeOfJobs(t *testing.T, jobs int, seed uint64, refs *references) (took time.Duration) {
	const submitted = 3 * time.Second // the cluster has formed by then
	w := scene{settings: func(_ *stream, s *settings) {
		s.roles = slices.Repeat([]control.Role{control.Both}, 5)
		s.rates, s.capacities = slices.Repeat([]float64{1}, 5), nil
		job := jobSettings{program: 1, nodes: 1, maxNodes: 1, at: submitted}
		s.jobs = slices.Repeat([]jobSettings{job}, jobs)
	}}.world(seed, refs)
	w.when(w.user.satisfied, maxTime, func() { took = w.now - submitted })
	if w.run(); w.wrong != "" {
		t.Fatal(w.wrong)
	}
	return took
}

func TestFiveJobsOnFiveNodesTakeLittleLongerThanOne(t *testing.T) {
	t.Parallel()
	refs := newReferences()
	for seed := range tier.Pick[uint64](1, 3) {
		one, five := timeOfJobs(t, 1, seed, refs), timeOfJobs(t, 5, seed, refs)
		ratio := five.Seconds() / one.Seconds()
		t.Logf("seed %d: one job takes %v, and five take %v: %.2f times as long", seed, one, five, ratio)
		if ratio > 1.3 {
			t.Errorf("seed %d: five jobs take %.2f times as long as one, want at most 1.3", seed, ratio)
		}
	}
}
