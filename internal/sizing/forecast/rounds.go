package forecast

import "github.com/simnode/simnode/fp"

// unseenEnds is the number of extra probes that are assumed to end a round after one lookahead. It
// accounts for events that are too rare to appear among the real probes.
const unseenEnds = 0.5

// windows returns how often conservative regions wait for each other.
func (p *Period) windows(d Division) float64 {
	if d.Lookahead > 0 && p.To > p.From {
		return min(p.Windows, p.seconds()/d.Lookahead.Seconds())
	}
	return p.Windows
}

// rounds returns how often speculating regions wait for each other. Each probe stands for one event
// in every interval of length gap. If a probe ends a round after time e, then (t-e)/gap such events
// are expected to end a round within time t. A round is assumed to last until the expected counts
// of all probes add up to 1.
func (p *Period) rounds(d Division) float64 {
	if p.To == p.From || p.Probes == 0 {
		return p.windows(d)
	}
	gap := p.seconds() * float64(p.Probes) / float64(p.Events)
	sum := gap + fp.Unfused(unseenEnds*d.Lookahead.Seconds())
	n := unseenEnds
	for _, end := range d.RoundEnds {
		if end.Seconds() >= sum/n {
			break
		}
		sum, n = sum+end.Seconds(), n+1
	}
	return min(p.windows(d), p.seconds()*n/sum)
}

// EventsPerRound returns the mean number of events in a round, if the regions speculate.
func (s *Sample) EventsPerRound(l Layout) float64 {
	rounds := 0.0
	e := s.even()
	for i, weight := range e.weights() {
		p := &e.Periods[i]
		rounds += fp.Unfused(weight * p.rounds(p.Divisions[l]))
	}
	events, _ := s.Events()
	return events / max(rounds, 1)
}
