package crs

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// apart returns about the metres between two positions in degrees.
func apart(lon, lat, lon2, lat2 float64) float64 {
	return 111_320 * math.Hypot(math.Remainder(lon-lon2, 360)*math.Cos(lat*degree), lat-lat2)
}

// SIMNODE_SEEDS=0-10000 takes every system.
func TestPeerPositionsAreWherePROJPutsThem(t *testing.T) {
	first, end := tier.Seeds(400)
	command := exec.Command(tier.Peer(t, "python"), "testdata/positions.py", fmt.Sprint(first), fmt.Sprint(end))
	command.Stderr = os.Stderr
	out, err := command.Output()
	var cases []struct {
		Code      int
		Described map[string]string
		// Positions are in the system, in degrees on its datum, and in degrees on WGS 84.
		Positions [][6]float64
	}
	if err != nil || json.Unmarshal(out, &cases) != nil || len(cases) == 0 {
		t.Fatalf("%v: %.200s", err, out)
	}
	accepted, worst, positions, shiftedAlike := map[string]int{}, 0.0, 0, 0
	for _, c := range cases {
		c.Described["code"] = fmt.Sprint(c.Code)
		for form, text := range c.Described {
			s := Parse([]byte(text))
			if s.geodesy == nil {
				continue
			}
			accepted[form]++
			for _, p := range c.Positions {
				lon, lat := s.geodesy.fromDegrees.inverse(p[0], p[1])
				x, y := s.geodesy.fromDegrees.forward(p[2], p[3])
				backLon, backLat := s.geodesy.fromDegrees.inverse(x, y)
				off := max(apart(lon, lat, p[2], p[3]), apart(backLon, backLat, p[2], p[3]))
				conversion, f := s.Into(true, p[0], p[1])
				if worst = max(worst, off); !(off < 0.01) || f != nil {
					t.Errorf("%d as %s: %v is %g m off: %v", c.Code, form, p[:4], off, f)
					break
				}
				lon, lat = conversion.Forward(p[0], p[1])
				off = apart(lon, lat, p[4], p[5])
				if positions++; off < 0.01 {
					shiftedAlike++
				} else if off > 10 && conversion.Warning == nil && apart(p[2], p[3], p[4], p[5]) > 0.01 {
					t.Logf("%d as %s: PROJ shifts %.2f to a place %.0f m away", c.Code, form, p[2:4], off)
				}
			}
		}
	}
	t.Logf("of %d systems, accepted: %v; at worst %.2g m off; %d of %d positions shifted as by PROJ", len(cases), accepted, worst, shiftedAlike, positions)
	if accepted["code"] < len(cases)*9/10 || shiftedAlike < positions*9/10 {
		t.Error("too few")
	}
}
