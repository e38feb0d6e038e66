package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func TestAnEmptyCellLeavesAPlatformWhatItsScenarioGives(t *testing.T) {
	const text = `
end: 1 s
templates:
  van:
    vars: {crew: "uniform(5, 5.001)"}
    rules: [{on: start, do: "observe(crews, crew); observe(east, position.x / 1 m)"}]
platforms: [{template: van, table: t.csv, at: [100 m, 0 m]}]`
	for cells, want := range map[string][2]float64{"0,0": {1, 10}, ",0": {6, 10}, "0,": {1, 110}} {
		c := platformtest.New(t, platforms.Model(), text, "t.csv", "name,crew,x (m)\na,1,10\nb,"+cells)
		r := c.Run()
		r.Expect("crews.sum", want[0], 0.01)
		r.Expect("east.sum", want[1], 0)
	}
}

func TestCellsThatAreReadAsSomethingElseAreNamed(t *testing.T) {
	roster := func(table string) *platformtest.Case {
		return single(t, "{vars: {crew: 2}}", "platforms: [{template: a, table: t.csv}]", "t.csv", table)
	}
	const link, trip = "s,t,600,10,1800", tripsHeader + "0 s,s,t\n"
	for want, c := range map[string]*platformtest.Case{
		`"n/a" is an unknown value`: roster("name,crew\na,1\nb,n/a\n"),
		"means the distance":        town(t, "s,t,0,10,1800", "trips: t.csv", "", "t.csv", trip),
		"means an open road":        town(t, "s,t,600,0,1800", "trips: t.csv", "", "t.csv", trip),
	} {
		c.Refused(want)
	}
	counted := town(t, link, "trips: t.csv, counts: c.csv", "", "t.csv", trip,
		"c.csv", "from,to,count,start,end\ns,t,1,0 s,1 h\ns,t,1,,2 h\n")
	expectWarning(t, counted.Load().Warnings, "start or end is empty")
	roster("x (m),y (m)\n1,1\n2,\n").Refused("has no y, and is placed")
	town(t, link, "trips: t.csv", "", "t.csv", "depart,from_x (m),from_y (m),to\n0 s,1,1,t\n1 s,,1,t\n").
		Refused("lacks a coordinate")
}
