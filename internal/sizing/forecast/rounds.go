package forecast

import "github.com/simnode/simnode/fp"

// unseenEnds is the number of probes that are taken to end a round after one lookahead, for what
// is too rare to show in them.
const unseenEnds = 0.5

// windows returns how often conservative regions wait for each other.
func (p *Period) windows(d Division) float64 {
	if d.Lookahead > 0 && p.To > p.From {
		return min(p.Windows, p.seconds()/d.Lookahead.Seconds())
	}
	return p.Windows
}

// rounds returns how often speculating regions do. Each probe stands for one event in every gap.
// If it ends a round after e, then (t-e)/gap such events are expected to end one before it has
// lasted for t. A round is taken to last until these add up to 1.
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
	for i, weight := range s.weights() {
		p := &s.Periods[i]
		rounds += fp.Unfused(weight * p.rounds(p.Divisions[l]))
	}
	events, _ := s.Events()
	return events / max(rounds, 1)
}
