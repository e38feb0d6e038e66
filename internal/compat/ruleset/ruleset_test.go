package ruleset

import (
	"slices"
	"strings"
	"testing"
)

func TestVersionsKeepTheirNumbersAndHaveNames(t *testing.T) {
	all := []Version{Original, RouteTies, MapUnits, OSMAreas, RoadNetworks, TrafficMaps, GatesAndNames,
		ParquetMetadata, ExactSums, QueueTies, PromptStop, BirthOrder, CutHolds, NamesInLoops}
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

func TestDecideTakesTheFirstEvidenceThatTells(t *testing.T) {
	fits := func(versions ...Version) func(Version) bool {
		return func(v Version) bool { return slices.Contains(versions, v) }
	}
	for name, c := range map[string]struct {
		evidence []Evidence
		want     Version
	}{
		"nothing is stored":         {[]Evidence{{}, {}}, 0},
		"a name beats its own clue": {[]Evidence{{Named: TrafficMaps, Clue: Marked}}, TrafficMaps},
		"a clue beats a later name": {[]Evidence{{}, {Clue: Unmarked}, {Named: Latest}}, Original},
		"data of release 5e4d374":   {[]Evidence{{Clue: Marked}}, RoadNetworks},
		"a queued resume":           {[]Evidence{{Clue: QueuedResume}}, RoadNetworks},
		"a directory's hash":        {[]Evidence{{Clue: HashOfDirectory, Fits: fits(Original, RoadNetworks)}}, Original},
		"the hash of results":       {[]Evidence{{Clue: HashOfResults, Fits: fits(Original, MapUnits)}}, Original},
		"the newest equal digest":   {[]Evidence{{Clue: DigestOfOutput, Fits: fits(RouteTies, OSMAreas, Latest)}}, OSMAreas},
		"no equal digest":           {[]Evidence{{Clue: DigestOfOutput, Fits: fits()}}, 0},
	} {
		if got := Decide(c.evidence...); got != c.want {
			t.Errorf("%s: got version %d, want %d", name, got, c.want)
		}
	}
}
