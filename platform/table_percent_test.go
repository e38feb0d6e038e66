package platform_test

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
)

func TestACellThatHasLostItsPercentSignIsRefused(t *testing.T) {
	withCells := func(table string) *platformtest.Case {
		return platformtest.New(t, dataModel(), `
end: 1 s
templates:
  shop:
    vars: {cut: 7%}
    rules: [{on: start, do: "observe(x, cut)"}]
platforms: [{template: shop, table: t.csv}]
`, "t.csv", "name,cut\n"+table)
	}
	withCells("a,5\n").Refused("write 5% or 500%")
	for table, want := range map[string]float64{"a,5%\n": 0.05, "a,0.05\n": 0.05, "a,500%\n": 5, "a,\n": 0.07} {
		withCells(table).Run(1).Expect("x.max", want, 0)
	}
}
