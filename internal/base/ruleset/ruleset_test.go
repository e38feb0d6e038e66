package ruleset

import (
	"strings"
	"testing"
)

func TestVersionsKeepTheirNumbersAndHaveNames(t *testing.T) {
	all := []Version{Original, RouteTies, MapUnits, OSMAreas, RoadNetworks, TrafficMaps, GatesAndNames,
		ParquetMetadata, ExactSums, QueueTies, PromptStop, BirthOrder, CutHolds, NamesInLoops, Refusals}
	for i, v := range all {
		if int(v) != i+1 || v != Original && strings.HasPrefix(v.String(), "rule version") {
			t.Errorf("%v has the number %d, want %d and a name", v, uint8(v), i+1)
		}
	}
	if Latest != all[len(all)-1] {
		t.Errorf("the latest version is %v", Latest)
	}
}

func TestANamedVersionPrevailsOverTheMarkOfARelease(t *testing.T) {
	got := [3]Version{OfStored(TrafficMaps, true), OfStored(0, true), OfStored(0, false)}
	if want := [3]Version{TrafficMaps, RoadNetworks, Original}; got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}
