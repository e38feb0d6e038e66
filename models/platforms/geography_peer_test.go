package platforms_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/models/traffic"
)

// peerScenario is a scenario that an outside program has written, with what it must give.
type peerScenario struct {
	Name, Path string
	Traffic    bool
	// Results holds a value and its tolerance.
	Results  map[string][2]float64
	Warnings []string
	Refusal  string
}

func compareWithScript(t *testing.T, script string, usual uint64) {
	first, end := tier.Seeds(usual)
	cmd := exec.CommandContext(t.Context(), tier.Peer(t, "python"), script, t.TempDir(), fmt.Sprint(first), fmt.Sprint(end))
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	var scenarios []peerScenario
	if err != nil || json.Unmarshal(out, &scenarios) != nil || len(scenarios) == 0 {
		t.Fatalf("got error %v and output %.200s, want scenarios in JSON", err, out)
	}
	for _, s := range scenarios {
		t.Run(s.Name, func(t *testing.T) {
			c := platformtest.Open(t, platforms.Model(), s.Path)
			if s.Traffic {
				c.Model = traffic.Model()
			}
			if s.Refusal != "" {
				c.Refused(s.Refusal)
				return
			}
			r := c.Run()
			if cells, ok := r.Results["cells"].(int64); ok {
				r.Results["cells"] = int(cells)
			}
			for path, want := range s.Results {
				r.Expect(path, want[0], want[1])
			}
			for _, want := range s.Warnings {
				if got := strings.Join(c.Load().Warnings, "\n"); !strings.Contains(got, want) {
					t.Errorf("no warning has %q:\n%s", want, got)
				}
			}
		})
	}
}

func TestPeerRoutesEqualThoseOfNetworkX(t *testing.T) {
	compareWithScript(t, "testdata/peer_roads.py", 150)
}

func TestPeerTracksAreReadAsPandasAndGDALWroteThem(t *testing.T) {
	compareWithScript(t, "testdata/peer_tracks.py", 150)
}
