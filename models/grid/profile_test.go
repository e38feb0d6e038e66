package grid

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/models/internal/modeltest"
)

func TestOutputAndLoadChangeTogether(t *testing.T) {
	v := modeltest.Open(t, Model(), "grid-rts79", "end=8 h", "params.peak=1 MW",
		modeltest.Table(t, "load", "factor\n0.5\n1\n-1\n1"),
		modeltest.Table(t, "profiles", "name,factor\nsun,0.5\nsun,0\nwind,0\nwind,1\nwind,0\nwind,0.75"),
		modeltest.Table(t, "units", "mw,count,mttf,mttr,profile\n1,1,0,0,sun\n0.5,2,0,0,wind"))
	results := modeltest.SameInRegions(t, v)
	if results["lole"] != 2.0 || results["eens"] != 0.5 || results["lolf"] != int64(2) {
		t.Errorf("got %v, want two shortages of 0.25 MW for an hour", results)
	}
}

func TestUnitsWithAProfileFail(t *testing.T) {
	v := modeltest.Open(t, Model(), emptyScenario(t), "end=40 h", "params.peak=1 MW",
		modeltest.Table(t, "profiles", "name,factor\nsun,1\nsun,0.5"),
		modeltest.Table(t, "units", "mw,count,mttf_h,mttr_h,profile\n1,2,12,4,sun"))
	// In turn one unit is needed and both, and each is down for a quarter of the time.
	wantMeans(t, v, 200, values{"lolp": (1.0/16 + 7.0/16) / 2})
}

func TestABusThatFeedsInShedsNothing(t *testing.T) {
	v := modeltest.Open(t, Model(), emptyScenario(t), "end=1 h", "params.peak=2 MW",
		modeltest.Table(t, "buses", "name,share\ntown,3\nfarm,-1"),
		modeltest.Table(t, "lines", "name,from,to\na,town,farm"),
		modeltest.Table(t, "units", "bus,mw,mttf,mttr\ntown,1,0,0"))
	results, final := modeltest.Run(t, v, 1, 1)
	wantResults(t, results, values{"eens": 1})
	for i, series := range final.Program.Series {
		shed := final.Measured.Stats(i).ByLabel
		if series.Name == "shed" && (shed[0].Last != 1 || shed[1].Last != 0) {
			t.Errorf("the buses shed %g and %g MW, want 1 and 0", shed[0].Last, shed[1].Last)
		}
	}
}

func TestLinesOfAMeshFailAtRandom(t *testing.T) {
	v := modeltest.Open(t, Model(), emptyScenario(t), "end=20 d", "params.peak=1 MW",
		"params.repair_time=10 d", modeltest.Table(t, "buses", "name,share\nplant,0\ntown,1"),
		modeltest.Table(t, "lines", "name,from,to,faults_per_year\na,plant,town,36.5\nb,town,plant,36.5"),
		modeltest.Table(t, "units", "bus,mw,mttf,mttr\nplant,1,0,0"))
	wantMeans(t, v, 200, values{"lolp": 0.5 * 0.5})
}

func TestHoursBeyondTheDefaultEndAreNamed(t *testing.T) {
	set := []string{"params.peak=1 MW",
		modeltest.Table(t, "units", "mw,mttf,mttr,profile\n1,0,0,sun"),
		modeltest.Table(t, "profiles", "name,factor\n"+strings.Repeat("sun,1\n", 8784)),
		modeltest.Table(t, "load", "factor\n"+strings.Repeat("1\n", 8760))}
	wantMessage(t, `params.load .* the last 24 .* end: 8760 h.*\n.*"sun" has 8784`, emptyScenario(t), set...)
	wantMessage(t, `^$`, emptyScenario(t), append(set, "end=1 d")...)
}

func TestBusesWithoutAnyUnitAreNamed(t *testing.T) {
	wantMessage(t, `no line joins "quarry" to any unit`, emptyScenario(t), "params.peak=1 MW",
		modeltest.Table(t, "buses", "name,share\nplant,0\ntown,1\nquarry,1\nspare,0"),
		modeltest.Table(t, "lines", "name,from,to\na,plant,town\nb,quarry,spare"),
		modeltest.Table(t, "units", "bus,mw,mttf,mttr\nplant,1,0,0"))
}
