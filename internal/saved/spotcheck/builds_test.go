package spotcheck

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

func TestBuildsAreNamedUnlessShownToBeEqual(t *testing.T) {
	whole, start := Sample{Start: Start{End: 10, At: 10}}, Sample{Start: Start{End: 10, At: 1}}
	released := Sample{Start: Start{End: 10, At: 1}, Commit: "abc"}
	for name, c := range map[string]struct {
		was, again Sample
		end        sim.Time
		named      bool
	}{
		"the whole run":    {whole, whole, 10, false},
		"one commit":       {released, released, 10, false},
		"only the start":   {start, start, 10, true},
		"no sample":        {Sample{}, whole, 10, true},
		"a later end":      {whole, whole, 20, true},
		"participants":     {whole, whole, sim.Never, true},
		"different result": {whole, Sample{Start: Start{End: 10, At: 10, Results: 1}}, 10, true},
	} {
		c.was.Build, c.again.Build = "a", "b"
		c.again.inheritBuilds(&c.was, c.end)
		third := c.again
		third.Build = "c"
		third.inheritBuilds(&c.again, c.end)
		note := third.Warning(nil)
		if (note != "") != c.named || c.named && !strings.Contains(note, "build a and build b and build c") {
			t.Errorf("%s: got note %q, want the builds named: %t", name, note, c.named)
		}
	}
}

func TestOnlyAFewOfManyBuildsAreNamed(t *testing.T) {
	var builds []Build
	for _, hash := range "abcdefgh" {
		builds = append(builds, Build{Hash: string(hash)})
	}
	requester := &Build{Hash: "z"}
	m := sim.Define(sim.Model{Name: "m"}, func(*sim.Builder, *struct{}) error { return nil })
	for _, text := range []string{BuildsWarning(builds, requester), Headline(m, builds, requester)} {
		if !strings.Contains(text, "build a, build b, build c and 5 more") {
			t.Errorf("got %q", text)
		}
	}
}

func TestClientMayBeOlderThanACorrectionOrHaveOtherArithmetic(t *testing.T) {
	m := sim.Model{Name: "m"}
	client := NewClient(m, &Start{End: 10, At: 10})
	client.Sample.Build = "client"
	node := &Sample{Build: "node", Start: Start{End: 10, At: 10}}
	client.CheckedBy = node.Build
	if err := client.compare(node.Start, m, 10); err != nil || node.buildsWarning(client) != "" {
		t.Errorf("an equal run: got error %v and warning %q, want neither",
			err, node.buildsWarning(client))
	}
	node.Results++
	if !client.NeedsRepeat(m) || client.compare(node.Start, m, 10) == nil {
		t.Error("other results are accepted")
	}
	m.Corrections = []string{"tugs"}
	if err := client.compare(node.Start, m, 10); err != nil || !strings.Contains(node.buildsWarning(client), "by build client") {
		t.Errorf("after a correction: got error %v and warning %q, "+
			"want only a warning about the client",
			err, node.buildsWarning(client))
	}
	client.Sample.Arithmetic = "other"
	if client.NeedsRepeat(m) {
		t.Error("a sample with other arithmetic is compared")
	}
}
