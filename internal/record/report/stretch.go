package report

import (
	"fmt"
	"strings"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/picture"
)

// maxShades is how many stretched spans the plots tell apart.
const maxShades = 60

// stretchedShares returns the start and the end of each stretched span within the period, as shares
// of the period.
func (d period) stretchedShares() (shares [][2]float64) {
	if d.end <= 0 {
		return nil
	}
	for _, s := range d.stretched {
		from := max((s.From-d.start.Seconds())/d.end.Seconds(), 0)
		to := min((s.To-d.start.Seconds())/d.end.Seconds(), 1)
		if from < to {
			shares = append(shares, [2]float64{from, to})
		}
	}
	return shares
}

func (d period) shadeStretch(p *plot) string {
	const leastWidth = 1.5 // pixels
	var outlines strings.Builder
	for _, share := range d.stretchedShares() {
		left := p.x.pixel(fp.Unfused(p.x.high * share[0]))
		right := max(p.x.pixel(fp.Unfused(p.x.high*share[1])), left+leastWidth)
		fmt.Fprintf(&outlines, "M%.5g,%.5gH%.5gV%.5gH%.5g", left, p.y.start, right, p.y.end, left)
	}
	return path(outlines.String(), picture.Alarm.Fill()+` fill-opacity="0.18"`)
}

// simulated returns the period of the plots of load, which ignore the warm-up and the clock.
func (v *view) simulated() period { return period{end: v.End, stretched: v.shaded} }
