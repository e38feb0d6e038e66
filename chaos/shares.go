package chaos

// Shares counts what jobs did beside one another.
type Shares struct {
	// Overlapped counts the times that a job got nodes while another had some.
	Overlapped uint64 `json:"overlapped"`
	// Grew and Shrank count the times that a job's number of nodes changed without a rollback.
	Grew   uint64 `json:"grew"`
	Shrank uint64 `json:"shrank"`
	// Passed counts the times that a job got nodes before one that stood before it in the queue.
	Passed uint64 `json:"passed"`
	// GaveWay counts the suspensions for a job that had been passed.
	GaveWay uint64 `json:"gave_way"`
	// Spared counts the jobs that had nodes while another rolled back.
	Spared uint64 `json:"spared"`
	// Refused counts the submissions that a limit refused.
	Refused uint64 `json:"refused"`
	// Lowered counts the limits that were set below the nodes that an owner had.
	Lowered uint64 `json:"lowered"`
	// Sweeps counts the times that a sweep got nodes.
	Sweeps uint64 `json:"sweeps"`
	// Resumed counts the ended jobs that returned to the queue, and Extended those with a later end.
	Resumed  uint64 `json:"resumed"`
	Extended uint64 `json:"extended"`
	// Deleted and Expired count the ended jobs that were removed.
	Deleted uint64 `json:"deleted"`
	Expired uint64 `json:"expired"`
	// Shorthanded counts the decisions to start a job while the cluster lacked an expected node.
	Shorthanded uint64 `json:"shorthanded"`
}

// All returns the counts.
func (s *Shares) All() []*uint64 {
	return []*uint64{
		&s.Overlapped, &s.Grew, &s.Shrank, &s.Passed, &s.GaveWay, &s.Spared, &s.Refused, &s.Lowered,
		&s.Sweeps, &s.Resumed, &s.Extended, &s.Deleted, &s.Expired, &s.Shorthanded,
	}
}

// Add adds o to s.
func (s *Shares) Add(o *Shares) {
	theirs := o.All()
	for i, n := range s.All() {
		*n += *theirs[i]
	}
}
