package platforms_test

import (
	"testing"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
)

func TestAnExtraColumnOfLinksIsRefusedOnlyForAColumnThatTheRunUses(t *testing.T) {
	for _, c := range []struct{ delays, headings, cells, refusal string }{
		{"queues", "lanes,year_built", "1,1987", ""},
		{"functions", "lanes,year_built", "1,1987", ""},
		{"functions", "Baujahr,aadt", "1987,15000", ""},
		{"queues", "lanes,alpha,beta", "1,0.8,5", ""},
		{"functions", "lanes,alpha,power", "1,0.8,5", `"alpha" is not used, but has numbers`},
		{"queues", "Spuren", "2", "Spuren"},
	} {
		town := platformtest.New(t, platforms.Model(),
			"services:\n  town: {is: roads, file: links.csv, trips: trips.csv, delays: "+c.delays+"}",
			"links.csv", "from,to,length (m),speed_limit (km/h),capacity (1/h),"+c.headings+
				"\nfarm,market,900,50,1200,"+c.cells+"\nmarket,port,1500,70,3000,"+c.cells,
			"trips.csv", "depart,from,to\n0 s,farm,port")
		if c.refusal != "" {
			town.Refused(c.refusal)
		} else {
			town.Run().Expect("town.distance", 2400, 1e-6)
		}
	}
}
