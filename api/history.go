package api

import (
	"context"

	"github.com/simnode/simnode/internal/protocol/control"
)

// History is a Backend that keeps a job's results after the job has left the list of jobs.
type History interface {
	// ArchivedJob returns a job that has ended and that Jobs does not list, with its last progress.
	// The job is nil if its results were not kept. Otherwise Results and OpenFile accept its ID.
	ArchivedJob(ctx context.Context, id string) (*control.Job, Progress, error)
}

// archivedJob looks up a job that the backend does not list. If the archive lacks the job too,
// it returns notFound.
func (s *Server) archivedJob(ctx context.Context, id string, notFound *Error) (*control.Job, Progress, error) {
	history, ok := s.config.Backend.(History)
	if !ok {
		return nil, Progress{}, notFound
	}
	job, progress, err := history.ArchivedJob(ctx, id)
	if job == nil && err == nil {
		err = notFound
	}
	return job, progress, err
}
