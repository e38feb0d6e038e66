package platforms_test

import (
	"os"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

// withWorkbook returns a scenario beside town.xlsx, which scenario/testdata/workbook/make.py writes.
func withWorkbook(t *testing.T, text string) *platformtest.Case {
	book, err := os.ReadFile("testdata/town.xlsx")
	if err != nil {
		t.Fatal(err)
	}
	return platformtest.New(t, platforms.Model(), text, "town.xlsx", string(book))
}

func TestRoadsComeFromTheSheetsOfAWorkbook(t *testing.T) {
	with := func(matrix string) *platformtest.Case {
		return withWorkbook(t, strings.ReplaceAll("end: 2 h\nservices:\n  city: {is: roads, "+
			"file: town.xlsx#Links, nodes: town.xlsx#Nodes!A1:C4, matrix: town.xlsx#M}\n"+
			"mappings: {town.xlsx#Links: {headings: {capacity: capacity (1/h)}}}\n", "#M", matrix))
	}
	with("#Square").Run().Expect("city.trips", 30, 0)
	with("#Pairs").Run().Expect("city.trips", 30, 0)
	with("#Broken").Refused(`town.xlsx#Broken!D3: "#REF!" is not a valid number of trips`)
	with("#Astray").Refused("town.xlsx#Astray!C3: ")
	with("").Refused("several sheets with data")
}

func TestPlatformsAndRotasComeFromTheSheetsOfAWorkbook(t *testing.T) {
	r := withWorkbook(t, `start: 2026-01-05 00:00Z
end: 1 d
params: {vans: town.xlsx#Vans}
tables:
  rota:
    file: town.xlsx#Rota
    columns: {day: text, from: time, to: time, staff: number}
    repeat: 1 week
    otherwise: 1
templates:
  van:
    vars: {fuel: 60 L}
    rules:
      - {on: start, do: "observe(tank, fuel / (1 L))"}
      - {on: start, after: 7 h, do: "observe(early, rota(now))"}
      - {on: start, after: 23 h, do: "observe(late, rota(now))"}
platforms: [{template: van, table: params.vans}]
`).Run()
	r.Expect("tank.mean", 50, 1e-9)
	r.Expect("early.mean", 1, 0)
	r.Expect("late.mean", 3, 0)
}
