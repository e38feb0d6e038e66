package api

import pb "github.com/simnode/simnode/api/simnodev1"

func addPrediction(j *pb.Job, b ClusterBackend) {
	start, end, from := b.Predict(j.Id)
	j.PredictedStartMs, j.PredictedEndMs = toMillis(start), toMillis(end)
	j.PredictedFrom = from
	// A list of jobs shows one reason, and any trouble matters more.
	if now := j.Progress; now != nil && now.Reason+now.CheckpointTrouble+j.ArchiveTrouble == "" {
		now.Reason = b.WhyNoMoreNodes(j.Id)
	}
}
