package grid

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models/internal/modeltest"
)

const workbookStudy = "../../scenarios/data/rbts2/workbook.yaml"

// linesWithRates returns the clean table of Bus 2 with the rates that the workbook's formulas give.
func linesWithRates(t *testing.T) string {
	table, err := os.ReadFile("../../scenarios/data/rbts2/lines.csv")
	if err != nil {
		t.Fatal(err)
	}
	rows := strings.Fields(string(table))
	rows[0] += ",faults_per_year"
	for i := 1; i < len(rows); i++ {
		km, _ := strconv.ParseFloat(strings.Split(rows[i], ",")[3], 64) // A tie has no length.
		rows[i] += fmt.Sprintf(",%.5f", km*0.065)
	}
	return modeltest.Table(t, "lines", strings.Join(rows, "\n"))
}

func TestTheWorkbookGivesTheDigestOfTheCleanTables(t *testing.T) {
	wantMessage(t, `^$`, workbookStudy)
	got := modeltest.Digest(t, modeltest.Open(t, Model(), workbookStudy))
	clean := modeltest.Open(t, Model(), "grid-rbts2", linesWithRates(t))
	if want := modeltest.Digest(t, clean); got != want {
		t.Errorf("the digest is %x, want %x", got, want)
	}
}

func TestTheWorkbookGivesThePublishedIndices(t *testing.T) {
	runs := tier.Pick(10, 20)
	wantMeans(t, modeltest.Open(t, Model(), workbookStudy), runs,
		values{"saifi": 0.24821, "saidi": 3.6126, "eens": 37.746, "maifi": 0})

	// The main sections of the four feeders have 2.85, 1.35, 2.9 and 2.9 km. Each of their faults
	// meets all customers of the feeder, and four are transient for each permanent one.
	const permanent = 0.065 * (2.85*652 + 1.35*2 + 2.9*632 + 2.9*622) / 1908
	const reclosers = "params.lines=network.xlsx#Reclosers"
	wantMessage(t, `^$`, workbookStudy, reclosers)
	wantMeans(t, modeltest.Open(t, Model(), workbookStudy, reclosers), runs,
		values{"saifi": 0.24821, "maifi_e": 4 * permanent, "maifi": 5 * permanent})
}

func TestNoMisleadingMappingIsProposed(t *testing.T) {
	const lines, buses = "name,from,to,device,%s\nS1,B2,B3,breaker,%s", "name,customers,%s\nB2,,%s"
	table := func(param, format, heading, cells string) string {
		return modeltest.Table(t, param, fmt.Sprintf(format, heading, cells))
	}
	for set, want := range map[string]string{
		table("lines", lines, "Temporary faults", "80%"): `"Temporary faults" is not used.* transient`,
		table("lines", lines, "Failure rate", "0.1"):     `"Failure rate" is not used.* faults_per_year`,
	} {
		wantMessage(t, want, "grid-rbts2", set, table("buses", buses+"\nB3,1,1", "load (kW)", ""))
	}
	twoLoads := table("buses", buses+"\nB3,1,2,1", "Peak load (kW),Average load (kW)", ",")
	wantMessage(t, `Peak load.*\{headings: \{"<heading of load>": load\}\}`, "grid-rbts2", twoLoads, table("lines", lines, "length (km)", "1"))
}

func TestProposalsKnowTheWordsOfPowerGrids(t *testing.T) {
	lines := modeltest.Table(t, "lines", "ID,from,to,Switchgear,Trafo,Restoration time (h)\n"+
		"a,B2,B3,C.B.,no,1\nb,B3,B4,DS,yes,1\nc,B4,B5,N/O,no,1")
	const want = `Switchgear: device, Trafo: transformer, "Restoration.*: repair_time.*: breaker, DS: switch, N/O: tie`
	wantMessage(t, want, "grid-rbts2", lines)
}
