package streets

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// shortest returns the metres from a junction to all others.
func shortest(n *Network, from string) map[string]float64 {
	metres := map[string]float64{from: 0}
	for changed := true; changed; {
		changed = false
		for _, l := range n.Links {
			start, reached := metres[n.Junctions[l.From].Name]
			if end, known := metres[n.Junctions[l.To].Name]; reached && (!known || start+l.Length < end) {
				metres[n.Junctions[l.To].Name] = start + l.Length
				changed = true
			}
		}
	}
	return metres
}

// osmnx builds the graph of a random extract, and PROJ measures it. The same distances must come
// from the extract, and from the tables and the Shapefile that osmnx writes.
func TestPeerOSMnx(t *testing.T) {
	first, end := tier.Seeds(20)
	dir := t.TempDir()
	if out, err := exec.Command(tier.Peer(t, "python"), "testdata/peer.py", dir, fmt.Sprint(first), fmt.Sprint(end)).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	worst := 0.0
	for seed := first; seed < end; seed++ {
		file := func(name string) string {
			data, err := os.ReadFile(filepath.Join(dir, fmt.Sprint(seed, name)))
			if err != nil {
				t.Fatal(err)
			}
			return string(data)
		}
		var want struct {
			From   string
			Total  float64
			Metres map[string]float64
		}
		if err := json.Unmarshal([]byte(file(".json")), &want); err != nil {
			t.Fatal(err)
		}
		for _, c := range [][2]string{{".osm"}, {"edges.csv"}, {"edges.csv", file("nodes.csv")}, {".shp.zip"}} {
			n, err := readWith(t, true, file(c[0]), c[1])
			if err != nil {
				t.Fatalf("seed %d, %s: %v", seed, c[0], err)
			}
			total := 0.0
			got := shortest(n, want.From)
			for _, l := range n.Links {
				total += l.Length
			}
			if math.Abs(total-want.Total) > 0.01 || strings.Contains(fmt.Sprint(n.flaws()), "guess") {
				t.Errorf("seed %d, %s: %v m in all, want %v m; %v",
					seed, c[0], total, want.Total, n.flaws())
			}
			for name, metres := range want.Metres {
				if c[0] == ".shp.zip" { // Its junctions have no IDs.
					break
				} else if worst = max(worst, math.Abs(got[name]-metres)); worst > 0.01 {
					t.Fatalf("seed %d, %s: %v m to %s, want %v m", seed, c[0], got[name], name, metres)
				}
			}
		}
	}
	t.Logf("distances differ by %.2g m at most", worst)
}

// town returns an extract with about so many blocks, each with two streets and a building.
func town(blocks int) []byte {
	var nodes, ways bytes.Buffer
	side := int(math.Sqrt(float64(blocks)))
	for i := range side * side {
		for k, at := range [][2]int{{0, 0}, {5, 0}, {0, 5}, {2, 2}, {8, 2}, {8, 8}} {
			fmt.Fprintf(&nodes, `<node id="%d" lon="%.4f" lat="%.4f"/>`,
				6*i+k+1, float64(i%side*10+at[0])/1e4, float64(i/side*10+at[1])/1e4)
		}
		way := func(k int, tag string, a, b, c int, more string) {
			fmt.Fprintf(&ways,
				`<way id="%d"><nd ref="%d"/><nd ref="%d"/><nd ref="%d"/>%s<tag k=%q v="residential"/></way>`,
				3*i+k, 6*i+a, 6*i+b, 6*i+c, more, tag)
		}
		if i%side < side-1 {
			way(1, "highway", 1, 2, 7, "")
		}
		way(2, "highway", 1, 3, 6*side+1, "")
		way(3, "building", 4, 5, 6, fmt.Sprintf(`<nd ref="%d"/>`, 6*i+4))
	}
	return fmt.Appendf(nil, `<osm version="0.6">%s%s</osm>`, &nodes, &ways)
}

// The cases of PBF need osmium on the PATH.
func BenchmarkReadExtract(b *testing.B) {
	for i, format := range []string{"xml", "pbf"} {
		for _, blocks := range []int{2_500, 25_000, 250_000}[:2+i] {
			b.Run(fmt.Sprint(format, "/", 4*blocks, "-links"), func(b *testing.B) {
				data := town(blocks)
				if format == "pbf" {
					c := exec.Command("osmium", "cat", "-F", "osm", "-f", "pbf")
					c.Stdin = bytes.NewReader(data)
					data, _ = c.Output()
					if len(data) == 0 {
						b.Skip("needs osmium")
					}
				}
				b.ReportAllocs()
				for b.Loop() {
					if _, err := (Options{Profile: Cars, Earth: true}).Read(data, nil); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
