package streets

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// crossing returns the seconds of all links of ferries together.
func crossing(t *testing.T, n *Network) (seconds float64) {
	for _, l := range n.Links {
		if l.ferry && !l.NoFrontage {
			t.Errorf("trips may start beside the ferry %v", l)
		} else if l.ferry {
			seconds += l.FreeTime
		}
	}
	return seconds
}

func TestAFerryTakesItsDurationInEveryFormat(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 139))
	for range tier.Pick(30, 200) {
		h, m := r.IntN(30), 1+r.IntN(59)
		s := r.IntN(60)
		forms := []string{fmt.Sprintf("%02d:%02d:%02d", h, m, s), fmt.Sprintf("P%dDT%dH%dM%dS", h/24, h%24, m, s)}
		if r.IntN(2) == 0 {
			s = 0
			forms = []string{fmt.Sprint(60*h + m), fmt.Sprintf("%d:%02d", h, m), fmt.Sprintf("PT%dM", 60*h+m)}
		}
		duration := forms[r.IntN(len(forms))]
		profile := []string{Cars, Bicycles, Walking}[r.IntN(3)]
		// The ferry calls at a road on its way.
		stop := fmt.Sprint(41 + r.IntN(8))
		fromMap := read(t, profile, extract("way 11 21 highway=primary", "way 49 "+stop+" highway=primary",
			"way 21 "+stop+" 71 route=ferry capacity=900 duration="+duration))
		fromLines := read(t, profile, drawn(`11 21 "name": "A"`, "49 "+stop,
			"21 "+stop+` 71 "route": "ferry", "duration": "`+duration+`"`))
		for i, n := range []*Network{fromMap, fromLines, read(t, profile, written(t, fromMap))} {
			want := float64(2 * (3600*h + 60*m + s))
			if got := crossing(t, n); math.Abs(got-want) > 1e-6 || len(n.Links) != 8 {
				t.Fatalf("%s, format %d: %g s on %d links, want %g s on 8", duration, i, got, len(n.Links), want)
			}
		}
	}
}

func TestFerriesAdmitWhomOSRMAdmits(t *testing.T) {
	expectStreets(t, map[string]string{
		"cars route=ferry":                     "1 1",
		"cars route=ferry oneway=yes":          "1 -",
		"cars route=ferry motor_vehicle=no":    "- -",
		"cars route=ferry access=private":      "- -",
		"walking route=ferry motor_vehicle=no": "1 1",
		"bicycles route=ferry bicycle=no":      "- -",
		"cars route=shuttle_train":             "1 1",
		"walking route=shuttle_train":          "- -",
		"walking route=shuttle_train foot=yes": "1 1",
	})
}

func TestAFerryWithoutADurationHasTheUsualSpeed(t *testing.T) {
	for _, way := range []string{"", "duration=soon", "100 duration=1"} {
		n := read(t, Cars, extract("way 11 21 highway=primary", "way 21 71 "+way+" route=ferry"))
		l := n.Links[slices.IndexFunc(n.Links, func(l Link) bool { return l.ferry })]
		if got := fmt.Sprintf("%.1f %.0f", l.Length/l.FreeTime/kmh, l.Capacity*hour); got != "5.0 200" {
			t.Errorf("%q: got %s, want 5 km/h and 200 cars an hour", way, got)
		}
	}
}

func TestPedestriansReachAFerryByItsPier(t *testing.T) {
	town := extract("way 11 19 highway=primary", "way 11 21 man_made=pier", "way 19 29 man_made=pier",
		"way 21 31 route=ferry")
	if got := len(read(t, Walking, town).Links); got != 4 {
		t.Errorf("got %d links, want the street with one pier, and the ferry", got)
	}
	if got := crossing(t, read(t, Cars, town)); got != 0 {
		t.Errorf("cars cross in %g s", got)
	}
}
