package grid

import (
	"testing"

	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/scenario"
)

var _ scenario.Requirer = (*Params)(nil)

func TestAScenarioWithoutSourcesMustGiveUnitsAndPeak(t *testing.T) {
	units := modeltest.Table(t, "units", "mw,mttf,mttr\n10,0,0\n")
	noRows := modeltest.Table(t, "units", "mw,mttf,mttr\n")
	for want, set := range map[string][]string{
		`^refused: .*params.peak: missing`:              {units},
		`^refused: .*params.units: missing`:             {"params.peak=1 MW"},
		`(?s)^refused: .*units: missing.*peak: missing`: nil,
		`^refused: .*params.units: .*no rows`:           {"params.peak=1 MW", noRows},
		`^refused: .*params.units: it is empty`:         {"params.peak=1 MW", `params.units=""`},
	} {
		wantMessage(t, want, emptyScenario(t), set...)
	}
	modeltest.Open(t, Model(), emptyScenario(t), units, "params.peak=0 MW")
	modeltest.Open(t, Model(), "grid-rbts2")
}
