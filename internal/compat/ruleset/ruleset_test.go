package ruleset

import (
	"slices"
	"strings"
	"testing"
)

func TestVersionsKeepTheirNumbersAndHaveNames(t *testing.T) {
	all := []Version{Original, RouteTies, MapUnits, OSMAreas, RoadNetworks, TrafficMaps, GatesAndNames}
	for i, v := range all {
		if int(v) != i+1 || v != Original && strings.HasPrefix(v.String(), "rule version") {
			t.Errorf("%v has the number %d, want %d and a name", v, uint8(v), i+1)
		}
	}
	if Latest != all[len(all)-1] {
		t.Errorf("the latest version is %v", Latest)
	}
}

func TestARunMissesOnlyWhatMakesADifference(t *testing.T) {
	r := At(RouteTies)
	got := []int{Choose(r, RouteTies, 1, 2), Choose(r, MapUnits, 3, 3), Choose(r, OSMAreas, 4, 5)}
	if !slices.Equal(got, []int{2, 3, 4}) || !slices.Equal(r.Missed(), []Version{OSMAreas}) {
		t.Errorf("got %v, and missed %v", got, r.Missed())
	}
	if (Rules{}).Lacks(Latest) || (Rules{}).Before(MapUnits).Has(MapUnits) {
		t.Error("want all corrections in the zero value, until Before removes some")
	}
}
