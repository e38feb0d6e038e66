package grid

import (
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/feature"
	"github.com/simnode/simnode/models/internal/modeltest"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

const threeBuses = "name,customers,load_kW\nsub,,\npole,,\nestate,500,900"

// twoLines returns an overhead line with a recloser, and a cable with a cell of its own. By the
// parameters, each fails once a year for 4 h, and 80 % of the faults are transient.
func twoLines(t *testing.T, column, cell string) []string {
	lines := "name,from,to,length_km,device," + column +
		"\noverhead,sub,pole,5,recloser,\ncable,pole,estate,5,," + cell
	return []string{"params.sources=[sub]", "params.faults_per_km_year=0.2", "params.repair_time=4 h",
		"params.transient=0.8", modeltest.Table(t, "buses", threeBuses), modeltest.Table(t, "lines", lines)}
}

func TestAZeroIsAZeroAndAnEmptyCellIsTheParameter(t *testing.T) {
	for _, c := range []struct {
		column, cell string
		want         values
	}{
		// Each fault gives one momentary interruption, but only a transient one is an event.
		{"transient", "", values{"saifi": 0.4, "saidi": 1.6, "maifi": 2, "maifi_e": 1.6}},
		{"transient", "0", values{"saifi": 1.2, "saidi": 4.8, "maifi": 2, "maifi_e": 0.8}},
		{"faults_per_km_year", "0", values{"saifi": 0.2, "maifi": 1}},
		{"faults_per_year", "0", values{"saifi": 0.2, "maifi": 1}},
		{"repair_time", "0", values{"saifi": 0.2, "saidi": 0.8, "maifi_e": 1.8}},
	} {
		set := twoLines(t, c.column, c.cell)
		wantMeans(t, modeltest.Open(t, Model(), emptyScenario(t), set...), 12, c.want)
		s, err := scenario.Load(emptyScenario(t), scenario.Options{Models: []sim.Model{Model()}, Set: set})
		if err != nil {
			t.Fatal(err)
		}
		if got := slices.Contains(s.Program.Features, feature.ZeroInLines); got != (c.cell == "0") {
			t.Errorf("%s %q: the correction applies: %t", c.column, c.cell, got)
		}
	}
}

func TestAZeroInARowFromGoIsTheParameter(t *testing.T) {
	p := Params{Sources: []string{"a"}, FaultsPerKM: 0.5, Repair: sim.Hour, Transient: 0.8}
	if got, want := p.componentOf(Line{Length: 4}), (component{2, 0.8, sim.Hour}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestDoubtfulCellsAreNamed(t *testing.T) {
	const none = `^$`
	lines := func(column, rows string) string {
		return modeltest.Table(t, "lines", "name,from,to,device,"+column+"\n"+rows)
	}
	trunk := func(length string) string {
		return lines("length_km", "trunk,sub,pole,breaker,"+length+"\nspur,pole,estate,,2\nt,sub,estate,tie,")
	}
	estate := func(cells string) string {
		return modeltest.Table(t, "buses", "name,customers,load_kW\nsub,,\npole,9,9\nestate,"+cells)
	}
	for _, c := range []struct {
		want string
		set  []string
	}{
		{`^refused: \S*lines.csv:2:\d+: params.lines.length: "n/a" is an unknown value[^\n]*$`, []string{trunk("n/a")}},
		{`^refused: \S*lines.csv:2:.*no length, so it never fails; [^(]*$`, []string{trunk("")}},
		{none, []string{trunk("0")}},
		{none, twoLines(t, "transient", "0")},
		{none, twoLines(t, "faults_per_year", "0.3")},
		{`^refused: \S*lines.csv:3:.*params.lines.transient: it is unknown`, twoLines(t, "transient", "?")},
		{`lines.csv:3:.*repair_time is 0`, twoLines(t, "repair_time_h", "0")},
		{`^refused: \S*lines.csv:3:.*has no rate`, []string{"params.faults_per_km_year=0",
			lines("faults_per_year", "trunk,sub,pole,breaker,1\nspur,pole,estate,,")}},
		{`^refused: \S*buses.csv:4:.*an empty load`, []string{estate("5,")}},
		{`^refused: \S*buses.csv:4:.*customers are empty`, []string{estate(",5")}},
		{none, []string{estate("0,5")}},
		{`faults.csv:2:.*lasts for ever`, []string{faultTable(t, "1 h,line,cable,0 s")}},
		{none, []string{faultTable(t, "1 h,line,cable,")}},
	} {
		wantMessage(t, c.want, emptyScenario(t), append(twoLines(t, "transient", ""), c.set...)...)
	}
}

func TestMAIFICountsEachOperationAndMAIFIEEachEvent(t *testing.T) {
	// The recloser on S7 has 21 of the 1,908 customers behind it, and 10 of them behind S10.
	const share = 21.0 / 1908
	for _, c := range []struct {
		name, faults, set string
		want              values
	}{
		{"it holds", "1 h,transient,S10,", "seed=1", values{"maifi": share, "maifi_e": share, "saifi": 0}},
		{"it locks out", "1 h,line,S7,2 h", "seed=1", values{"maifi": share, "maifi_e": 0, "saifi": share}},
		{"a tie closes in time for some", "1 h,line,S7,2 h", "params.switching_time=1 min",
			values{"maifi": 31.0 / 1908, "maifi_e": 10.0 / 1908, "saifi": 11.0 / 1908}},
		{"a fuse blows instead", "1 h,line,S11,2 h", "seed=1", values{"maifi": 0, "maifi_e": 0}},
		{"it waits too long", "1 h,line,S7,2 h", "params.dead_time=6 min", values{"maifi": 0}},
		{"during the warm-up", "1 h,line,S7,2 h", "warm_up=2 h", values{"maifi": 0}},
	} {
		t.Run(c.name, func(t *testing.T) {
			results, _ := givenFaults(t, c.faults, "params.plan=recloser", c.set)
			wantResults(t, results, c.want)
		})
	}
}
