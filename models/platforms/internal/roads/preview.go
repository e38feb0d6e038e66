package roads

import (
	"sync/atomic"

	"github.com/simnode/simnode/fp"
)

// Setup searches for the routes of a sample of the trips. They show early whether the network is
// connected, and where the work of the run will be.

const (
	// tripsPerRound is the size of a round of the sample. Each round is spread over all origins.
	tripsPerRound = 200
	// There is a further round for every tripsForRound trips, so that the sample is a small part of
	// the run's searches. The load of a region is known to a few percent after mostRounds.
	tripsForRound = 16 * tripsPerRound
	mostRounds    = 40

	// searchWork and idleWork are the work of a search and of a junction without traffic, in
	// crossings of a junction.
	searchWork = 60
	idleWork   = 5
)

// preview is what the sample has shown.
type preview struct {
	// stranded lists the trips of the first round that have no route, in ascending order.
	stranded []int32
	// crossings counts the sample's vehicles that reach each junction. Weighing the junctions frees
	// it.
	crossings []atomic.Int32
	// sampled is the number of trips in the sample.
	sampled int
}

func (t *Traffic) takePreview() preview {
	stride := len(t.trips)/tripsPerRound + 1
	rounds := min(len(t.trips)/tripsForRound+1, mostRounds)
	var sample []int32
	for round := range rounds {
		for trip := round * stride / rounds; trip < len(t.trips); trip += stride {
			sample = append(sample, int32(trip))
		}
	}
	p := preview{crossings: make([]atomic.Int32, len(t.Network.Junctions)), sampled: len(sample)}
	routed := make([]bool, len(sample))
	t.Team.Each(len(sample), func(i int) {
		j, hasRoute := t.plans.firstJourney(sample[i])
		if !hasRoute {
			return
		}
		routed[i] = true
		for _, link := range t.router.unpack(nil, j) {
			p.crossings[t.Network.Links[link].To].Add(1)
		}
	})
	for i, trip := range sample {
		if isInFirstRound := int(trip)%stride == 0; isInFirstRound && !routed[i] {
			p.stranded = append(p.stranded, trip)
		}
	}
	return p
}

// WithoutRoute returns a trip without a route, if the sample shows a notable number of them. The
// results count all such trips, and warn of those that the sample has missed.
func (t *Traffic) WithoutRoute() (trip Trip, found bool) {
	// beyondChance is more trips without a route than a round is likely to hold of a few.
	const beyondChance = 4
	stranded := t.preview.stranded
	if len(stranded) < beyondChance && !t.areNotable(float64(len(stranded))) {
		return trip, false
	}
	return t.trips[stranded[0]], true
}

// weighJunctions tells the first map how much work each junction is expected to cause. The mean
// weight is 1, like that of any other entity.
func (t *Traffic) weighJunctions() {
	p := &t.preview
	if len(t.trips) < tripsForRound {
		return // So few trips give nodes less work than messages, which even regions keep fewest.
	}
	scale := float64(len(t.trips)) / float64(max(p.sampled, 1))
	// Only the first iteration searches at the origins, and only if no routes are assigned.
	search := searchWork / float64(t.Iterations)
	if t.assigned != nil {
		search = 1
	}
	work := make([]float64, len(p.crossings))
	total := 0.0
	for j := range work {
		departures := float64(len(t.tripsFrom(int32(j))))
		crossings := float64(p.crossings[j].Load())
		work[j] = idleWork + fp.Unfused(departures*search) + fp.Unfused(crossings*scale)
		total += work[j]
	}
	mean := total / float64(len(work))
	for j := range work {
		t.builder.SetWeight(t.entityOf(int32(j)), work[j]/mean)
	}
	p.crossings = nil
}
