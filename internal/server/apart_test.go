package server

import (
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
)

// A job that has all the nodes it wants starts without its label, moves to a node that brings it,
// and survives that node's leaving.
func TestTiedRegionsFollowTheirLabel(t *testing.T) {
	variant(t)
	t.Parallel()
	_, want := undisturbed(t)
	path := file(t, slowly+"apart: [{entities: [1, 2, 3, 40], label: big}]\n")
	a := testNode(t, "a", soonHandedOver)
	c := client(t, a)
	job := pausedJob(t, c, path, control.Spec{Values: setting.Values{Balance: "off"}})
	lacks := func(labels ...string) {
		t.Helper()
		await(t, c, job, "the lacking labels", func(j *api.JobStatus) bool { return slices.Equal(j.LackingLabels, labels) })
	}
	lacks("big")

	b := testNode(t, "b", func(c *Config) {
		soonHandedOver(c)
		c.Join, c.Labels = []string{a.Address()}, "fast,big"
	})
	if j := runsOn(t, a, job, "a", "b"); !slices.Equal(j.Sheets, j.Owner) {
		t.Errorf("regions of sheets %v are on members %v of %v", j.Sheets, j.Owner, j.Members)
	}
	lacks()
	if nodes, err := c.Nodes(t.Context()); err != nil || len(nodes) != 2 || nodes[0].Labels != "" || nodes[1].Labels != "fast,big" {
		t.Errorf("nodes %+v: %v", nodes, err)
	}

	allVote(t, a, b)
	drainNode(t, c, b)
	runsOn(t, a, job, "a")
	lacks("big")
	moveJob(t, c, job, control.Running)
	runToEnd(t, c, job)
	got := fetch(t, c, job)
	if w := got.summary.Warnings; len(w) != 1 || !strings.Contains(w[0], "no usable node has the label big") {
		t.Errorf("warnings %q", w)
	}
	if got.summary.Digest != want.summary.Digest {
		t.Errorf("digest %v, want %v", got.summary.Digest, want.summary.Digest)
	}
}

func TestLabelSetting(t *testing.T) {
	for text, want := range map[string]string{"big": "big", "big, fast": "big,fast", "a b": "", "big,": "", strings.Repeat("a,", 60) + "a": ""} {
		s, _ := Gather(map[string]string{"label": text}, func(string) (string, bool) { return "", false }, "", nil)
		if c, _, err := s.Config(); c.Labels != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %q, %v", text, c.Labels, err)
		}
	}
}
