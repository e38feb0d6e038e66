package server

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/protocol/control"
)

func TestAJobThatWaitsForAMissingNodeSaysHowToStartWithoutIt(t *testing.T) {
	t.Parallel()
	n := testNode(t, "a", func(c *Config) { c.JobNodes = 2 })
	c := client(t, n)
	path := file(t, strings.ReplaceAll(slowly, "20 s", "1 s"))
	waiting := submit(t, c, path, control.Spec{})
	const want = "waiting for 2 worker nodes, 1 available; " +
		"to start without the missing nodes, stop it and submit it with --nodes 1"
	eventually(t, want, func() bool {
		return inState(t, c, waiting, "queued").Progress.Reason == want
	})

	if err := c.Move(t.Context(), waiting, control.Stopping); err != nil {
		t.Fatal(err)
	}
	advised := submit(t, c, path, control.Spec{Nodes: 1})
	if p := waitForEnd(t, c, advised); p.Phase != control.Done {
		t.Errorf("the job with --nodes 1 ended as %+v", p)
	}
}
