package driving

import (
	"slices"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/geo/streets"
)

// useZonesOfNodes makes the names of ends stand for the zones that a network's nodes belong to,
// unless the scenario has zones of its own. A matrix names such zones, but a trip names junctions.
func (r *demandReader) useZonesOfNodes() {
	zones := streets.ZonesOf(r.roads.streets.Streets)
	if r.Zones.Exists() || zones == nil {
		return
	}
	junctions := r.ends
	r.ends = map[string]*terminus{}
	r.labels.ZoneNames = []string{""}
	r.labels.Zones = make([][2]int32, r.demand.Numbered)
	r.zoneOf = make([]int32, len(r.all))
	for _, z := range zones {
		var members []int32
		for _, name := range z.Junctions {
			if end := junctions[name]; end != nil {
				members = append(members, end.origins...)
			}
		}
		if members == nil {
			continue
		}
		slices.Sort(members)
		end := terminusAt(members)
		end.zone = int32(len(r.labels.ZoneNames))
		r.labels.ZoneNames = append(r.labels.ZoneNames, z.Name)
		r.ends[z.Name] = &end
	}
	r.respell = r.matcher(spelling.Key)
}
