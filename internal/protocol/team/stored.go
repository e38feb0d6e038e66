package team

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Stored is the space that a job takes.
type Stored struct {
	Job, Owner string
	Bytes      int64
}

// WhoStores says which owners' jobs take the most space, and how to free it.
func WhoStores(jobs []Stored) string {
	const mostNamed = 5
	type share struct {
		largest Stored
		jobs    int
		bytes   int64
	}
	var shares []*share
	byOwner := map[string]*share{} // looked up, never iterated
	for _, job := range jobs {
		s := byOwner[job.Owner]
		if s == nil {
			s = &share{largest: job}
			byOwner[job.Owner] = s
			shares = append(shares, s)
		}
		s.jobs++
		s.bytes += job.Bytes
		if job.Bytes > s.largest.Bytes {
			s.largest = job
		}
	}
	slices.SortStableFunc(shares, func(a, b *share) int { return cmp.Compare(b.bytes, a.bytes) })
	var texts []string
	for _, s := range shares[:min(len(shares), mostNamed)] {
		texts = append(texts, fmt.Sprintf("%s: %s in %d of the jobs, the largest being %s with %s",
			Name(s.largest.Owner), mebibytes(s.bytes), s.jobs, s.largest.Job, mebibytes(s.largest.Bytes)))
	}
	return strings.Join(append(texts, "simnode delete JOB frees the space of a job that has ended"), "; ")
}

func mebibytes(n int64) string { return fmt.Sprintf("%.1f MiB", float64(n)/(1<<20)) }
