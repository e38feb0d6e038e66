package streets

import (
	"math"
	"slices"
	"testing"
)

func FuzzSquareDemand(f *testing.F) {
	f.Add(",a,b\na,1,2.5\nb,-,\n")
	f.Add("sep=;\nTrips\nfrom;a;b;Total\na;1.200;2,5;\"3\"\n")
	f.Add(",,To,\n,,a,b\nFrom,a,1,2\n,b,3,4\n")
	f.Fuzz(func(t *testing.T, text string) {
		head, _ := ReadMatrixHead([]byte(text))
		head.Labels.Rows()
		square, err := ReadSquare([]byte(text))
		if err != nil {
			return
		}
		for i, row := range square.Transposed().Transposed().Trips {
			isInvalid := func(trips float64) bool { return !(trips >= 0) || math.IsInf(trips, 0) }
			if slices.ContainsFunc(row, isInvalid) || !slices.Equal(row, square.Trips[i]) {
				t.Fatalf("got the row %v, want %v with finite numbers of at least 0", row, square.Trips[i])
			}
		}
	})
}
