package control

import (
	"strings"
	"testing"
	"time"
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

func TestFailureThatAllWorkersShareBlamesNone(t *testing.T) {
	fails := Health{Faults: StoreFails}
	noRoom := Health{Faults: StoreFails | LowSpace}
	emptied := Health{Faults: StoreFails | DiskFails}
	for name, c := range map[string]struct {
		health []Health
		want   string
	}{
		"one of three":      {[]Health{{}, fails, {}}, "b"},
		"two of three":      {[]Health{fails, fails, {}}, "ab"},
		"all alike":         {[]Health{noRoom, noRoom, noRoom}, ""},
		"all that can work": {[]Health{fails, {Faults: DiskFull}, fails}, "b"},
		"each in its way":   {[]Health{fails, noRoom}, "ab"},
		"the only worker":   {[]Health{fails}, "a"},
		"all need restarts": {[]Health{emptied, emptied}, "ab"},
	} {
		got := ""
		for _, n := range Diagnose(workers(c.health...), nil) {
			if n.unhealthy() {
				got += n.Name
			}
		}
		if got != c.want {
			t.Errorf("%s: %q are unhealthy, want %q", name, got, c.want)
		}
	}
}

// Each part has a copy on the next member, so without b and c the part of b is gone.
func TestJobRollsBackOnlyToNodesThatCanStore(t *testing.T) {
	for failing, want := range map[string]int{"b": 1, "bc": 0} {
		s := &script{t: t}
		s.commands("cluster a b c ahead=2 end=400 hops=100", "submit nodes=3 regions=3 keep=2")
		s.commands("lead a", "run Batch", "pause", "save", "run")
		c := s.c
		c.mutate = func(m Message) Message {
			if stored, ok := m.(*Stored); ok {
				stored.Err = "the disk fails"
			}
			return m
		}
		nodes := c.members()
		for _, name := range failing {
			nodes[c.index(string(name))].Faults = StoreFails
		}
		c.ticksSeeing(nodes, 3*time.Second, func() { c.settleWithout("") })
		if job := c.job(); job.Newest() == nil || job.Recoveries != want {
			t.Errorf("if %s cannot store, want %d recoveries:\n%s", failing, want, c.describe())
		}
	}
}

func TestPartIsReadFromItsCopyRatherThanFromANodeThatCannotStore(t *testing.T) {
	saved := Checkpoint{Number: 1, Epoch: 1, Parts: []CheckpointPart{{Member: "a", Partner: "b"}}}
	job := &Job{Members: []string{"a"}, Owner: []int{0}, Checkpoints: []Checkpoint{saved}}
	isFree := func(n Node) bool { return n.Name != "b" }
	nodes := pool{there: workers(Health{Faults: StoreFails}, Health{}, Health{}), offered: isFree}
	next, _ := planRecovery(job, nodes, nil, holderWait{})
	if next == nil || next.Restore.Sources[0].Node != "b" || strings.Join(next.Members, "") != "c" {
		t.Errorf("the next epoch is %+v", next)
	}
}
