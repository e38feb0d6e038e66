package osm

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// randomLines returns objects in osmium's format OPL, in the order of Data.
func randomLines(r *rand.Rand) (lines []string) {
	tags := func() string {
		return strings.Join([]string{"name=Töölö", fmt.Sprint("ref=", r.IntN(1000)), "note="}[:r.IntN(4)],
			",")
	}
	// osmium puts 8,000 objects into a block.
	ids := make([]int64, 2+r.IntN(1<<r.IntN(15)))
	for i, id := 0, -r.Int64N(5); i < len(ids); i, id = i+1, id+1+r.Int64N(1<<r.IntN(34)) {
		ids[i] = id
		lines = append(lines, fmt.Sprintf("n%d T%s x%.7f y%.7f\n",
			id, tags(), float64(r.Int64N(36e8)-18e8)/1e7, float64(r.Int64N(18e8)-9e8)/1e7))
	}
	node := func() int64 { return ids[r.IntN(len(ids))] }
	for id := range len(ids) / 2 {
		lines = append(lines, fmt.Sprintf("w%d T%s Nn%d,n%d,n%d\n", id+1, tags(), node(), node(), node()))
	}
	for id := range len(ids) / 10 {
		lines = append(lines, fmt.Sprintf("r%d T%s Mn%d@via,w%d@,r%d@outer\n",
			id+1, tags(), node(), node(), node()))
	}
	return lines
}

func TestPeerOsmium(t *testing.T) {
	osmium := tier.Peer(t, "osmium")
	for seed, end := tier.Seeds(12); seed < end; seed++ {
		r := rand.New(rand.NewPCG(seed, 0))
		lines := randomLines(r)
		want := strings.Join(lines, "")
		shuffled := slices.Clone(lines)
		r.Shuffle(len(lines), func(i, k int) { shuffled[i], shuffled[k] = shuffled[k], shuffled[i] })
		for _, format := range []string{
			"pbf", "pbf,add_metadata=false", "pbf,pbf_dense_nodes=false", "pbf,pbf_compression=none", "pbf,pbf_compression=lz4",
			"pbf,pbf_compression_level=1", "pbf,locations_on_ways=true", "osm", "osm.gz,add_metadata=false", "osm.bz2", "osm,force_visible_flag=true",
		} {
			c := exec.Command(osmium, "cat", "-F", "opl", "-f", format)
			c.Stdin = strings.NewReader(want)
			if seed%2 == 1 && len(lines) < 2000 {
				c.Stdin = strings.NewReader(strings.Join(shuffled, ""))
			}
			data, err := c.Output()
			if err != nil {
				t.Fatalf("%s: %v", format, err)
			}
			if got := opl(mustRead(t, data)); got != want {
				t.Errorf("seed %d, %s: got %.300s, want %.300s", seed, format, got, want)
			}
		}
	}
}
