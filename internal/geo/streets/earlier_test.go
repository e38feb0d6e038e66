package streets

import (
	"crypto/sha256"
	"fmt"
	"os"
	"testing"

	"github.com/simnode/simnode/internal/compat/ruleset"
)

// fingerprint covers all that the states of stored runs depend on.
func fingerprint(n *Network) string {
	h := sha256.New()
	fmt.Fprintln(h, n.Junctions, Whole(n) == n, Forbidden(n))
	for _, l := range n.Links {
		fmt.Fprintln(h, l.From, l.To, l.Next, l.Name, l.Shape, l.Length, l.FreeTime, l.Lanes,
			l.Capacity, l.Signal, l.Island, l.NoFrontage, l.Local)
	}
	return fmt.Sprintf("%x", h.Sum(nil)[:6])
}

// The fingerprints were taken from the last program that had only these rules.
func TestEarlierRulesGiveTheNetworksOfStoredRuns(t *testing.T) {
	city, err := os.ReadFile(helsinki)
	if err != nil {
		t.Fatal(err)
	}
	const link = `"from": "a", "to": "b", "capacity_per_h": 900, "free_time_s": 5, "lanes": 2`
	for _, c := range []struct {
		name, profile, want string
		data                []byte
	}{
		{"Helsinki", Cars, "b6fdc04a1045", city},
		{"Helsinki", Bicycles, "4b77f45917ca", city},
		{"Helsinki", Walking, "696b257a24b7", city},
		{"classes", Cars, "216c153e681f", []byte(lines)},
		{"osmnx", Cars, "355b2f9fe69b", []byte(edges)},
		{"twins and zeros", Cars, "089c9fc33b3c", drawn(`11 12 13 "lanes": 2`, `13 12 11 "capacity": 700`,
			`13 33 "capacity": 0`, `33 11 "maxspeed": 0, "bridge": "yes"`, `55 56 "access": "destination"`)},
		{"links", Cars, "d4385b14e479", drawn("11 12 13 "+link, "13 12 11 "+link)},
		{"tags", Cars, "ab196142eb04", cross("way 95 97 99 highway=primary lanes=4 lanes:psv=2 bridge:name=B",
			"way 99 79 59 highway=primary oneway:motorcar=yes", "node 79 barrier=wall",
			"node 97 highway=traffic_signals traffic_signals=emergency",
			"relation from:w1 via:w2 to:w4 restriction=no_left_turn")},
	} {
		n, err := Options{Profile: c.profile, Earth: true, Rules: ruleset.At(ruleset.Original)}.Read(c.data, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := fingerprint(n); got != c.want {
			t.Errorf("%s for %s: got %s, want %s", c.name, c.profile, got, c.want)
		}
	}
}
