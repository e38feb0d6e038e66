package api

import (
	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/internal/protocol/control"
)

// Copies says how often a checkpoint exists at present.
type Copies struct {
	// Count is the least over its parts. It counts the archive, and the nodes that are alive, can
	// be read from and have no known damage.
	Count int
	// Holders names those that have any part, with control.Archive for the archive.
	Holders []string
}

// describeCopies adds the copies of a job's newest checkpoint to its description.
func describeCopies(b ClusterBackend, job *control.Job, described *pb.Job) {
	if described.Checkpoint == nil {
		return
	}
	if c := b.Copies(job); c != nil {
		described.Checkpoint.Copies = &pb.Copies{Count: clampCount(c.Count), Holders: c.Holders}
	}
}

func fromCopies(c *pb.Copies) *Copies {
	if c == nil {
		return nil
	}
	return &Copies{Count: int(c.GetCount()), Holders: c.GetHolders()}
}
