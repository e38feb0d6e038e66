//go:build linux

package hosttest

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/harness"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// Real processes send as many frames of events, promises and ballots as the harness counts. Their other
// messages also depend on the wall time. The first member is left out, since it records.
func TestProcessesSendWhatTheHarnessCounts(t *testing.T) {
	tier.Slow(t)
	const seconds = 128
	scenarios := map[string]string{
		"phold":  fmt.Sprintf("model: phold\nend: %d s\nparams: {entities: 800, lookahead: 1 s}\n", seconds),
		"vicsek": fmt.Sprintf("model: vicsek\nend: %d s\nparams: {birds: 16000, side: 8 km}\n", seconds),
	}
	for _, nodes := range []int{4, 16} {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			c := newCluster(t, nodeSpecs(1, nodes, 0))
			c.start()
			c.useAPIsOf("c0")
			each := float64(seconds * (nodes - 1))
			sent := func() (frames, messages float64) {
				for _, m := range c.list[2:] {
					metrics := c.metrics(m.name)
					frames, messages = frames+metrics["batches_sent_total"]/each, messages+metrics["link_messages_sent_total"]/each
				}
				return frames, messages
			}
			for name, text := range scenarios {
				file := c.scenario(text)
				framesBefore, messagesBefore := sent()
				job := c.submit(file, "--checkpoint-every", "none", "--balance", "off", "--record", "off", "--sync", "conservative")
				digest := parse(t, c.watch(job)).Digest
				frames, messages := sent()
				frames, messages = frames-framesBefore, messages-messagesBefore

				computed := inHarness(t, filepath.Join(c.dir, file), nodes)
				wantFrames, wantMessages := sum(slices.Concat(computed.Frames[1:]...))/each, sum(computed.Sent[1:])/each
				t.Logf("%s: a member sends %.1f frames among %.1f messages in a lookahead or step; in the harness %.1f among %.1f",
					name, frames, messages, wantFrames, wantMessages)
				// Whether a member votes early, which takes further frames, depends on its pace.
				if frames < wantFrames/2 || frames > wantFrames*3/2 {
					t.Errorf("%s: want about as many frames", name)
				}
				if want := fmt.Sprintf("%016x", computed.Digest); digest != want {
					t.Errorf("%s: got the digest %s, and %s in the harness", name, digest, want)
				}
			}
		})
	}
}

func sum(counts []int) (all float64) {
	for _, n := range counts {
		all += float64(n)
	}
	return all
}

// inHarness runs a scenario whose handlers take no time.
func inHarness(t *testing.T, file string, nodes int) harness.Result {
	program := func(int, harness.Pay) *sim.Program {
		s, err := scenario.Load(file, scenario.Options{Models: models.All()})
		if err != nil {
			t.Fatal(err)
		}
		return s.Program
	}
	costs := harness.Network()
	costs.RecordedByte = harness.Whole(0).RecordedByte
	return harness.Run(t, harness.Job{Nodes: nodes, Workers: 1, Balance: "off", Costs: costs, Program: program})
}
