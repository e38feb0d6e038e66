package api

import (
	"time"

	pb "github.com/simnode/simnode/api/simnodev1"
)

// predictingBackend is a Backend that predicts its jobs.
type predictingBackend interface {
	// Predict returns when a job starts and ends, as far as that is known, and what that rests on.
	Predict(job string) (start, end time.Time, from string)
	// WhyNoMoreNodes says why a job leaves nodes idle, or returns "".
	WhyNoMoreNodes(job string) string
}

func addPrediction(j *pb.Job, b Backend) {
	p, ok := b.(predictingBackend)
	if !ok {
		return
	}
	start, end, from := p.Predict(j.Id)
	j.PredictedStartMs, j.PredictedEndMs = toMillis(start), toMillis(end)
	j.PredictedFrom = from
	// A list of jobs shows one reason, and any trouble matters more.
	if now := j.Progress; now != nil && now.Reason+now.CheckpointTrouble+j.ArchiveTrouble == "" {
		now.Reason = p.WhyNoMoreNodes(j.Id)
	}
}
