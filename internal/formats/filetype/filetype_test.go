package filetype

import "testing"

func TestOnlyTheEndOfANameCounts(t *testing.T) {
	for _, c := range []struct {
		name         string
		has, matches bool
	}{
		{"maps/town.osm.pbf", true, true},
		{"Town.GeoJSON", false, true},
		{"town.gpx.GZ", false, true},
		{"town.csv", false, false},
		{"town.shp/notes", false, false},
		{"town.gz", false, false},
		{"gpx", false, false},
		{"", false, false},
	} {
		if got := Features.Has(c.name); got != c.has {
			t.Errorf("Has(%q) = %t, want %t", c.name, got, c.has)
		}
		if got := Features.Matches(c.name); got != c.matches {
			t.Errorf("Matches(%q) = %t, want %t", c.name, got, c.matches)
		}
	}
}
