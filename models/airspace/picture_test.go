package airspace

import (
	"regexp"
	"strconv"
	"testing"

	"github.com/simnode/simnode/internal/geo/netdraw"
	"github.com/simnode/simnode/models/internal/modeltest"
)

func TestPictureAcrossThePacific(t *testing.T) {
	_, f := modeltest.Run(t, modeltest.Open(t, Model(), "airspace-us", "end=1 min", "params.radars=4",
		modeltest.Table(t, "airports", "iata,latitude,longitude\nNRT,35.77,140.39\nHNL,21.32,-157.92\nLAX,33.94,-118.41\nSYD,-33.95,151.18"),
		modeltest.Table(t, "flights", "origin,destination,count\nNRT,HNL,5000\nHNL,LAX,5000\nLAX,SYD,5000")), 1, 2)
	pictures, err := f.Program.Pictures(f)
	if err != nil {
		t.Fatal(err)
	}
	if n := len(borders(f.Regions)); n != 1 {
		t.Errorf("two regions have %d borders", n)
	}
	if lines := borders(regionBoxes(f)); len(lines) != 2 || lines[0][0].X != -180 {
		t.Errorf("the regions also meet at the antimeridian: %v", lines)
	}
	if b := netdraw.Space(f.Program).Bounds; int(b.Min.X) != 139 || int(b.Max.X) != -117 || int(b.Max.Y) != 36 {
		t.Errorf("the live view shows %v", b)
	}
	if b := f.Program.Space.Bounds; int(b.Min.X) != -158 || int(b.Max.X) != 152 {
		t.Errorf("stored runs do not have the space %v", b)
	}
	x := map[string]int{}
	for _, m := range regexp.MustCompile(`<text x="(\d+)"[^>]*>([A-Z]{3})<`).FindAllStringSubmatch(string(pictures[0].SVG), -1) {
		x[m[2]], _ = strconv.Atoi(m[1])
	}
	if len(x) != 4 || x["NRT"] >= x["HNL"] || x["HNL"] >= x["LAX"] {
		t.Errorf("the airports are at %v", x)
	}
}
