package control

import (
	"strings"
	"testing"
)

// workers returns the nodes a, b and so on, with the given health.
func workers(health ...Health) (nodes []Node) {
	for i, h := range health {
		nodes = append(nodes, Node{Name: string(rune('a' + i)), Role: Works, Alive: true, Health: h})
	}
	return nodes
}

func TestJobsAvoidUnhealthyNodes(t *testing.T) {
	for name, c := range map[string]struct {
		health  []Health
		members []string
		want    string
	}{
		"full disk":                {[]Health{{}, {Faults: DiskFull}, {}}, nil, "ac"},
		"low space":                {[]Health{{}, {Faults: LowSpace}, {}}, nil, "ac"},
		"last resort":              {[]Health{{Faults: Expired}, {Faults: LowSpace}, {Faults: CutOff}}, nil, "ab"},
		"one end reports a link":   {[]Health{{}, {Unreached: "c"}, {}}, nil, "ab"},
		"a member is spared":       {[]Health{{}, {Unreached: "c"}, {}}, []string{"c"}, "ac"},
		"nobody reaches one node":  {[]Health{{}, {Unreached: "a"}, {Unreached: "a"}}, nil, "bc"},
		"link to an unusable node": {[]Health{{Faults: DiskFull}, {Unreached: "a,z"}, {}}, nil, "bc"},
	} {
		start, why := startAlone(&Job{Members: c.members}, workers(c.health...), 3)
		if start == nil {
			t.Fatalf("%s: %s", name, why)
		}
		got := strings.Join(start.Members, "")
		if len(got) != len(c.want) || strings.Trim(got, c.want) != "" {
			t.Errorf("%s: the members are %s, want %s", name, got, c.want)
		}
	}
}

func TestJobWithoutAHealthyNodeNamesTheFault(t *testing.T) {
	why := new(Job).Obstacle(workers(Health{Faults: DiskFull}), 1)
	if !strings.Contains(why, "node a is unhealthy: its disk is full") {
		t.Error(why)
	}
}
