package streets

import (
	"fmt"
	"strings"
)

// drawn returns GeoJSON for lines such as `11 12 "lanes": 2`, with the nodes of extract.
func drawn(lines ...string) []byte {
	var features []string
	for _, line := range lines {
		nodes, _, _ := strings.Cut(line, `"`)
		var points []string
		for node := range strings.FieldsSeq(nodes) {
			points = append(points, fmt.Sprintf("[0.000%c, 0.000%c]", node[0], node[1]))
		}
		features = append(features, fmt.Sprintf(`{"type": "Feature", "properties": {%s},
			"geometry": {"type": "LineString", "coordinates": [%s]}}`,
			line[len(nodes):], strings.Join(points, ",")))
	}
	return []byte(`{"type": "FeatureCollection", "features": [` + strings.Join(features, ",") + "]}")
}
