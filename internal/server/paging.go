package server

import (
	"cmp"
	"context"
	"fmt"

	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/protocol/team"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/sizing/footprint"
)

// A job only says whether it pages. Each member chooses the disk, and has a file for each epoch. A
// file that fails is a fault of its node, so the job moves on, or keeps its checkpoints.

// openPaging gives a task its paging file, if the job asks for one.
func (e *executor) openPaging(s *task) (err error) {
	if !s.job.Spec.Values.IsOn(setting.Paging) {
		return nil
	}
	e.lastPaging.Load().Collect() // the disk may not have room for two epochs
	if s.paging, err = e.pagingFile(); err != nil {
		return &control.Unable{Err: err}
	}
	e.lastPaging.Store(s.paging)
	failed, stop := s.paging.Watch(s.ctx)
	context.AfterFunc(failed, func() {
		stop()
		e.wake()
	})
	return nil
}

// pagingFault returns a *control.Unable once the task's file could not grow, and nil before.
func (s *task) pagingFault() error {
	if err := s.paging.Err(); err != nil {
		return &control.Unable{Err: err}
	}
	return nil
}

// openPagingFile creates a file in the node's directory for paging.
func (c *Config) openPagingFile() (*paging.File, error) {
	return paging.OpenTrial(cmp.Or(c.pagingDir, c.Dir), c.pagingTrial)
}

// notePaging adds to a study what paging would save, unless the run pages already.
func notePaging(study *team.Study, p *plan.Plan) {
	if !p.Spec.Values.IsOn(setting.Paging) {
		study.Pageable = footprint.Saving(p.Program)
		study.Growing = fmt.Sprintf("%.100s", footprint.GrowingOf(p.Program).Kind)
	}
}

// memoryRemedyFor returns the advice for a job that does not fit into this node's memory.
func (n *Node) memoryRemedyFor(job *control.Job) string {
	_, limit := limits.MemoryGauge()()
	if n.config.memory != nil {
		limit = n.config.memory.Read().Limit
	}
	members := uint64(max(len(job.Members), 1))
	study := &job.Team.Study
	advice := footprint.PagingAdvice(study.Pageable, uint64(limit)*members)
	return memoryRemedy + cmp.Or(advice, footprint.GrowthAdvice(study.Growing))
}
