package control

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/protocol/team"
)

// heldJob returns a script whose job runs on a alone, and has a checkpoint with a copy on b, which
// only coordinates. The worker c is stopped.
func heldJob(t *testing.T) *script {
	s := &script{t: t}
	s.commands("cluster a b:coordinator c d:coordinator ahead=2 end=400 hops=100", "stop c", "submit nodes=1 regions=2")
	s.commands("lead d", "run Report", "pause", "save", "run")
	if c := s.c.job().Newest(); c == nil || c.Parts[0].Member != "a" || c.Parts[0].Partner != "b" {
		t.Fatalf("the checkpoint is %+v", c)
	}
	return s
}

func TestAMemberReadsFromAHolderThatIsNoMember(t *testing.T) {
	s := heldJob(t)
	s.commands("stop a", "wake c", "tick 10s")
	if job := s.c.job(); fmt.Sprint(job.Members, job.Restore.Sources) != "[c] [{0 b false}]" {
		t.Fatalf("%v resume from %+v", job.Members, job.Restore)
	}
	s.commands("resume")
	s.expectResults()
}

func TestARecoveryAvoidsAHolderThatHasNotAnswered(t *testing.T) {
	s := heldJob(t)
	s.commands("suspend", "run", "wake c")
	s.expect("suspended", "")
	// Gossip shows both holders, but b does not answer, and a is to be no member.
	nodes := s.c.members()
	nodes[0].Draining = true
	job := *s.c.job()
	job.Checkpoints = slices.Clone(job.Checkpoints)
	job.Newest().Parts = []CheckpointPart{{Member: "b", Partner: "a"}}
	onlyC := pool{there: nodes, offered: func(n Node) bool { return n.Name == "c" }}
	for unreached, want := range map[string]string{"": "b", "b": "a"} {
		rec, _ := (&rollback{unreached: unreached}).plan(&job, onlyC, holderWait{older: true})
		if rec == nil || rec.Restore.Sources[0].Node != want || rec.Lost != 0 {
			t.Errorf("without an answer from %q: %+v", unreached, rec)
		}
	}
}

func TestAHolderThatDiesDuringTheReadIsAwaited(t *testing.T) {
	s := heldJob(t)
	s.commands("stop a", "wake c")
	for i := 0; s.c.job().Restore == nil && i < 10_000; i++ {
		s.commands("beat 10ms", "step 1")
	}
	s.commands("stop b", "tick 10s")
	if lacks := s.c.nodes[3].coord.Status().Lacks; !strings.Contains(lacks, "it needs node a or b") {
		t.Errorf("the job lacks %q", lacks)
	}
	s.commands("wake b", "tick 10s")
	if job := s.c.job(); len(job.Damaged) > 0 || !strings.Contains(job.LastLoss, "cannot get part 0") {
		t.Errorf("damaged: %v, after %q", job.Damaged, job.LastLoss)
	}
	s.commands("resume")
	s.expectResults()
}

func TestTheNextEpochHasOnlyOfferedNodes(t *testing.T) {
	job := &Job{ID: "job-1", Epoch: 1, Members: []string{"a", "b", "c"}, Owner: []int{0, 1, 2}}
	job.Checkpoints = []Checkpoint{{Number: 1, Recorder: 1, Parts: []CheckpointPart{
		{Member: "a", Partner: "b"}, {Member: "b", Partner: "c"}, {Member: "c", Partner: "a"},
	}}}
	for _, x := range []struct{ offered, unreachedByB, want string }{
		{"a", "", "[a] 0 [{0 a false} {1 b false} {2 a false}]"},
		{"xy", "", "[x y] 1 [{0 a false} {1 b false} {2 c false}]"},
		{"x", "x", "[x] 0 [{0 a false} {1 c false} {2 c false}]"},
	} {
		var nodes []Node
		for _, name := range strings.Split("abcxy", "") {
			nodes = append(nodes, Node{Name: name, Alive: true})
		}
		nodes[1].Role, nodes[1].Unreached = Coordinates, x.unreachedByB
		p := pool{there: nodes, offered: func(n Node) bool { return strings.Contains(x.offered, n.Name) }}
		recovery, _ := planRecovery(job, p, nil, holderWait{older: true})
		for _, rec := range []*Recover{recovery, planMove(job, p)} {
			if got := fmt.Sprint(rec.Members, rec.Recorder, rec.Restore.Sources); got != x.want {
				t.Errorf("offered %s: %s, want %s", x.offered, got, x.want)
			}
		}
	}
}

func TestMovesOfCopies(t *testing.T) {
	s := heldJob(t).c.latest
	first := s
	for i, x := range []struct{ from, to, want string }{
		{"", "c", "have changed"},
		{"a", "b", "have changed"},
		{"a", "c", "c b []"},
		{"c", "", "b  []"},
		{"", "d", "b d []"},
		{"d", "", "b  []"},
		{"b", "", "b  [{1 0 b}]"},
	} {
		move := &team.MoveCopy{Job: "job-1", Number: 1, From: x.from, To: x.to}
		next, answer := s.Apply(Command{Key: fmt.Sprint("move", i), Team: &team.Command{MoveCopy: move}})
		job := next.Job("job-1")
		p := job.Newest().Parts[0]
		if got := cmp.Or(answer.Error, fmt.Sprintf("%s %s %v", p.Member, p.Partner, job.Damaged)); !strings.Contains(got, x.want) {
			t.Errorf("from %q to %q: %s, want %s", x.from, x.to, got, x.want)
		}
		s = next
	}
	if p := first.Job("job-1").Newest().Parts[0]; p.Member != "a" || p.Partner != "b" {
		t.Errorf("an earlier state has changed: %+v", p)
	}
}
