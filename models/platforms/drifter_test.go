package platforms_test

import (
	"math"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
)

// adrift has rafts at home, which observe where they are after 1000 s.
func (s moverSpace) adrift(t *testing.T, settings, weather, count, rule string) *platformtest.Case {
	if weather != "" {
		weather = "services: {sea: {is: steady, " + weather + "}}"
	}
	return s.scenario(t, `
end: 1001 s
`+weather+`
templates:
  raft:
    parts:
      move: {is: drifter, `+settings+`}
    rules:
      - at: 1000 s
        do: |
          observe(miss, distance(far))
          observe(square, distance(home) * distance(home))
          observe(travelled, move.travelled)
      - `+rule+`
platforms: [{template: raft, at: home, count: `+count+`}]
`)
}

func TestADrifterGoesWithCurrentAndWind(t *testing.T) {
	none := moverStart("count(rafts)")
	inEachMoverSpace(t, func(t *testing.T, s moverSpace) {
		for _, c := range [][3]string{
			{"current: 1 m/s, toward: 90 deg", "", none},
			{"current: 2 m/s, toward: 90 deg", "", moverAt("500 s", "move.switch_off()")},
			{"current: 2 m/s, toward: 90 deg, enabled: false", "", moverAt("500 s", "move.switch_on()")},
			{"every: 1 h", "current: 1 m/s, current_toward: 90 deg, wind: 9 m/s", none},
			{"leeway: 0.05, current: 1 m/s, toward: 0 deg", "wind: 20 m/s, wind_from: 270 deg, current: 1 m/s, current_toward: 180 deg", none},
			{"leeway: 0.1", "wind_from: 270 deg, changes: [{at: 250 s, wind: 20 m/s}, {at: 750 s, wind: 0 m/s}]", none},
		} {
			r := s.adrift(t, c[0], c[1], "2", c[2]).Run(4)
			r.Expect("miss.max", 0, map[bool]float64{false: 1e-6, true: 0.1}[s.name == "earth"])
			r.Expect("travelled.max", 1000, 1e-6)
		}
	})
}

func TestDriftersSpreadAsARandomWalk(t *testing.T) {
	const rafts, periods, step = 500, 10, 0.5 * 100
	r := moverSpaces()[3].adrift(t, "spread: 0.5 m/s, every: 100 s", "", "500", moverStart("count(rafts)")).Run(4)
	want := periods * step * step / 2
	r.Expect("square.mean", want, 4*want/math.Sqrt(rafts))
}

func TestRulesReadAndAwaitTheWeather(t *testing.T) {
	r := moverSpaces()[0].adrift(t, "leeway: 0.03", "wind: 5 m/s, changes: [{at: 70 s, visibility: 2 km}, {at: 90 s, wind: 12 m/s}]", "1",
		`{when: sea.wind > 10 m/s, do: "observe(gale, now); observe(sees, sea.visibility)"}
      - {when: sea.visibility < 1e9 m, do: "observe(fog, now); observe(wind, sea.wind)"}`).Run()
	for path, want := range map[string]float64{"gale.max": 90, "sees.max": 2000, "fog.max": 70, "wind.max": 5} {
		r.Expect(path, want, 0)
	}
}

func TestMistakesInDriftAndWeatherAreNamed(t *testing.T) {
	for _, c := range [][3]string{
		{"current: 1 kt", "", "no direction"},
		{"toward: 1 deg", "", "no current"},
		{"leeway: 0.03", "", "needs a weather"},
		{"leeway: 3", "wind: 1 kt", "at most 1"},
		{"leeway: 0.03", "changes: [{wind: 1 kt}]", `needs the key "at"`},
		{"leeway: 0.03", "changes: [5]", `needs the key "at"`},
		{"leeway: 0.03", "changes: [{at: 1 h, wnd: 1 kt}]", "wind"},
		{"leeway: 0.03", "changes: [{at: 1 h, wind: 1 m}]", "expected a speed"},
		{"leeway: 0.03", "changes: [{at: 1 h, wind: -1 m/s}]", "out of range"},
		{"leeway: 0.03", `changes: [{at: 1 h, wind: "uniform(1 kt, 2 kt)"}]`, "known before the run"},
		{"leeway: 0.03", "changes: [{at: 2 h, wind: 1 kt}, {at: 1 h, wind: 2 kt}]", "not after 2"},
	} {
		moverSpaces()[0].adrift(t, c[0], c[1], "1", moverStart("count(rafts)")).Refused(c[2])
	}
}
