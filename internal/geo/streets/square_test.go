package streets

import (
	"math"
	"testing"
)

func FuzzSquareDemand(f *testing.F) {
	f.Add(",a,b\na,1,2.5\nb,-,\n")
	f.Add("sep=;\nTrips\nfrom;a;b;Total\na;1.200;2,5;\"3\"\n")
	f.Fuzz(func(t *testing.T, text string) {
		flows, err := ReadSquareDemand([]byte(text))
		for _, flow := range flows {
			if err != nil || !(flow.Trips > 0) || math.IsInf(flow.Trips, 0) {
				t.Fatalf("got %+v and the error %v, want a finite number of trips above 0", flow, err)
			}
		}
	})
}
