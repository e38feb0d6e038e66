package agents

import "github.com/simnode/simnode/internal/base/partsort"

// Rank orders agents at random, by their IDs alone. No two IDs have the same rank, and only the ID
// 0, which no agent has, has the rank 0. Stored runs rely on it, so it must never change.
func Rank(id uint64) uint64 {
	x := id * 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// Sample holds the agents up to a Rank, so it has the same agents at all times and in all layouts,
// and a smaller sample is a part of a larger one. The zero value holds all agents.
type Sample uint64

// Share returns the sample that holds each agent with a probability, which must be above 0.
func Share(probability float64) Sample {
	if probability >= 1 {
		return 0
	}
	return max(Sample(probability*(1<<64)), 1)
}

// Has reports whether the sample holds an agent.
func (s Sample) Has(id uint64) bool { return s == 0 || Rank(id) <= uint64(s) }

// Quota finds the largest sample that holds at most a number of the agents that it is shown, in any
// order. Its memory is proportional to that number. For a population in several regions, let each
// keep its own quota of agents, and show those to one more Quota.
type Quota struct {
	// Most must be at least 1.
	Most int

	ranks []uint64
	bound Sample
}

// Add shows agents to the quota, each of them once.
func (q *Quota) Add(ids ...uint64) {
	for _, id := range ids {
		if q.bound.Has(id) {
			if q.ranks = append(q.ranks, Rank(id)); len(q.ranks)/2 > q.Most {
				q.Sample()
			}
		}
	}
}

// Sample returns the sample for the agents so far. It is 0 unless they are more than Most.
func (q *Quota) Sample() Sample {
	if len(q.ranks) > q.Most {
		partsort.Around(q.ranks, q.Most)
		q.bound = Sample(q.ranks[q.Most] - 1)
		q.ranks = q.ranks[:q.Most]
	}
	return q.bound
}
