package api

import (
	"context"

	"github.com/simnode/simnode/internal/protocol/control"
)

// archivedJob looks up a job that the backend does not list. If the archive lacks the job too,
// it returns notFound.
func (s *Server) archivedJob(ctx context.Context, id string, notFound *Error) (*control.Job, Progress, error) {
	if s.config.Cluster == nil {
		return nil, Progress{}, notFound
	}
	job, progress, err := s.config.Cluster.ArchivedJob(ctx, id)
	if job == nil && err == nil {
		err = notFound
	}
	return job, progress, err
}
