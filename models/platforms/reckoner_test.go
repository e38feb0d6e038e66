package platforms_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/simnode/simnode/sim"
)

const deviatingShips = `
end: 100 min
%s
templates:
  centre:
    accepts: [ships.report, ships.measure, ships.update]
    parts: {ships: {is: traffic, of: ship}}
    rules: [%s]
  ship:
    parts: {move: {is: reckoner, max_speed: 50 m/s, report_error: 30 m, course_error: "normal(0 deg, 20 deg)", every: 1 s%s}}
    rules: [{on: move.deviated, do: "observe(deviation, it.deviation); observe(off, it.error); observe(check, distance(it.position, it.predicted)); observe(at, now)"}]
platforms: [{template: centre, name: centre}]
`

func TestAReportDeviatesByTheErrorsThatItAndTheOneBeforeState(t *testing.T) {
	c := sensing(t, fmt.Sprintf(deviatingShips, "", "", ", drift: 2 m/s"))
	for i, report := range []struct {
		command string
		y, sd   float64
	}{{"measure", 0, 4}, {"measure", 70, 5}, {"measure", 130, 5}, {"report", 230, 0}, {"update", 400, 0}, {"measure", 900, 200}} {
		fields := values{"key": 1, "at.x": 100 * i, "at.y": report.y, "speed": 10, "course": 90}
		if report.sd > 0 {
			fields["error"] = report.sd
		}
		c.Send(sim.Duration(i)*10*sim.Second, "centre", "ships."+report.command, fields)
	}
	r := c.Run(3)
	r.Expect("at.sum", 10.1+40.1, 1e-9)
	r.Expect("off.sum", 70+170, 1e-9)
	r.Expect("check.sum", 70+170, 1e-9)
	r.Expect("deviation.sum", 70/math.Sqrt(16+25+400)+170/math.Sqrt(900+900+400), 1e-9)
}

func TestHonestReportsDeviateAsOftenAsChiSquareSays(t *testing.T) {
	const report = `{every: 2 s, do: "ships.report(1, ahead(ahead(point(0 deg, 0 deg), 0 deg, now * 10 m/s + normal(0 m, 30 m)), 90 deg, normal(0 m, 30 m)), 10 m/s)"}`
	r := sensing(t, fmt.Sprintf(deviatingShips, "space: {kind: earth}", report, ", sigmas: 2")).Run()
	want := 3000 * math.Exp(-2)
	r.Expect("deviation.count", want, 4*math.Sqrt(want))
}
