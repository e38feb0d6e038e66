package driving

import "slices"

// useEverywhere lets trips start beside every link and at every junction, as earlier programs did.
func (p *tripPlaces) useEverywhere() {
	p.ignoresFrontage = true
	p.isUsual = slices.Repeat([]bool{true}, len(p.isUsual))
}

// useEarlierZones gives each zone the junctions that earlier programs gave it, in their order.
func (r *demandReader) useEarlierZones(areas []zone) {
	for _, z := range areas {
		var junctions []int32
		if end := r.ends[z.name]; end != nil {
			junctions = end.origins
		}
		for _, j := range z.junctions {
			if !slices.Contains(junctions, j) {
				junctions = append(junctions, j)
			}
		}
		if junctions == nil {
			junctions = []int32{r.junctionNear(z)}
		}
		r.ends[z.name] = new(terminusAt(junctions))
	}
}
