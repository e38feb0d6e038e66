package control

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// foreign returns a checkpoint that three members of another cluster took in epoch 9.
func foreign() Checkpoint {
	return Checkpoint{Number: 20, Parent: 19, Epoch: 9, At: 500, Chain: []uint64{18, 19, 20}, Recorder: 2, Parts: []CheckpointPart{
		{Member: "x", Boot: "7", Partner: "y", Root: "00", Base: 18}, {Root: "01", Base: 20}, {Root: "02", Base: 19},
	}}
}

func TestOriginInTheLog(t *testing.T) {
	s, hash := withBundle(t)
	from := NewOrigin("north-1-job-3", foreign())
	for sign, change := range map[string]func(*Origin){
		"archived run name":            func(o *Origin) { o.Run = "" },
		"held by node x":               func(o *Origin) { o.Checkpoint.Parts[0].Member = "x" },
		"has no chain":                 func(o *Origin) { o.Checkpoint.Chain = nil },
		"a number is out of range":     func(o *Origin) { o.Checkpoint.Epoch = 1 << 63 },
		"after 9223372036854775808":    func(o *Origin) { o.After = 1 << 63 },
		"has 0 parts":                  func(o *Origin) { o.Checkpoint.Parts = nil },
		"ascending order and end with": func(o *Origin) { o.Checkpoint.Chain = []uint64{20, 19} },
	} {
		o := NewOrigin("north-1-job-3", foreign())
		change(o)
		refused(t, s, Command{Key: sign, Submit: &Submit{Bundle: hash, From: o}}, sign)
	}
	s = must(t, s, Command{Key: "s", Submit: &Submit{Bundle: hash, From: from}})
	j := s.Job("job-1")
	if j.Newest().Number != 20 || j.Begun != 20 || !j.Origin(j.Newest()) || s.LastEpoch != 9 {
		t.Errorf("%+v", j)
	}
	later := NewOrigin("north-1-job-3", foreign())
	later.After = 25
	if j := must(t, s, Command{Key: "l", Submit: &Submit{Bundle: hash, From: later}}).Job("job-2"); j.Begun != 25 {
		t.Errorf("numbers after %d, not after 25", j.Begun)
	}
	data, err := MarshalState(s)
	if err != nil {
		t.Fatal(err)
	}
	if back, err := UnmarshalState(data); err != nil || !reflect.DeepEqual(back, s) {
		t.Errorf("%v", err)
	}
	start := startOf("job-1")
	refused(t, s, Command{Key: "plain", Start: start}, "must start from it")
	start = startOf("job-1")
	start.Restore = &Restore{Number: 20, At: 500, Sources: []Source{{0, start.Members[0], true}, {1, start.Members[0], true}, {2, start.Members[0], true}}}
	s = must(t, s, Command{Key: "st", Start: start})
	j = s.Job("job-1")
	if j.Epoch != 10 || j.Restore == nil {
		t.Errorf("%+v", j)
	}
	// The first checkpoint of the new epoch depends on no earlier one, whatever their numbers.
	s = must(t, s, Command{Key: "b", Begin: &Begin{Job: "job-1", Epoch: 10, Number: 21}})
	c := saved(21, 10, 600, 21)
	s = must(t, s, Command{Key: "c", Commit: c, At: 77})
	if n := s.Job("job-1").Newest(); fmt.Sprint(n.Chain, n.Parent, n.Committed) != "[21] 20 77" {
		t.Errorf("%+v", n)
	}
}

func TestArchivedInTheLog(t *testing.T) {
	s := running(t, Checkpoints{KeepLast: 2})
	for n := uint64(1); n < 4; n++ {
		s = must(t, s, Command{Key: fmt.Sprint("b", n), Begin: &Begin{Job: "job-1", Epoch: 1, Number: n}})
		s = must(t, s, Command{Key: fmt.Sprint("c", n), Commit: saved(n, 1, sim.Time(10*n), n)})
	}
	before := s
	s = must(t, s, Command{Key: "gone", Archived: &Archived{Job: "job-1", Number: 1}})
	s = must(t, s, Command{Key: "a", Archived: &Archived{Job: "job-1", Number: 2}})
	var got []bool
	for _, c := range s.Job("job-1").Checkpoints {
		for _, p := range c.Parts {
			got = append(got, p.Archived)
		}
	}
	if fmt.Sprint(got) != "[true true false false]" {
		t.Error(got)
	}
	if before.Job("job-1").Checkpoints[0].Parts[0].Archived {
		t.Error("the state before was changed")
	}
	refused(t, s, Command{Key: "x", Archived: &Archived{Job: "job-9", Number: 2}}, "no job")
}

func TestOlderCheckpointInTheLog(t *testing.T) {
	s := running(t, Checkpoints{KeepLast: 3})
	for n := uint64(1); n < 4; n++ {
		s = must(t, s, Command{Key: fmt.Sprint("b", n), Begin: &Begin{Job: "job-1", Epoch: 1, Number: n}})
		s = must(t, s, Command{Key: fmt.Sprint("c", n), Commit: saved(n, 1, sim.Time(10*n), n)})
	}
	lost := func(lost, number uint64, at sim.Time) *Recover {
		r := recovery(1, number, at)
		r.Lost = lost
		return r
	}
	refused(t, s, Command{Key: "a", Recover: lost(2, 1, 10)}, "checkpoint 2 of job-1 is not the newest, which is 3")
	refused(t, s, Command{Key: "b", Recover: lost(3, 3, 30)}, "cannot resume from a checkpoint before 3 that is no longer kept")
	refused(t, s, Command{Key: "c", Recover: lost(3, 2, 25)}, "starts from checkpoint 2 at 25ns")
	refused(t, s, Command{Key: "d", Recover: lost(3, 0, 0)}, "is no longer kept")
	// An archived checkpoint cannot be declared lost unless its archived copy is damaged.
	kept := must(t, s, Command{Key: "ar", Archived: &Archived{Job: "job-1", Number: 3}})
	refused(t, kept, Command{Key: "f", Recover: lost(3, 2, 20)}, "checkpoint 3 of job-1 is in the archive")
	end := &End{Job: "job-1", Epoch: 1, Phase: Failed, Unreadable: true}
	refused(t, kept, Command{Key: "g", End: end}, "job-1 can resume from checkpoint 3")
	must(t, s, Command{Key: "g", End: end})
	bad := []Damage{{3, 0, Archive}}
	must(t, kept, Command{Key: "h", End: &End{Job: "job-1", Epoch: 1, Phase: Failed, Unreadable: true, Damaged: bad}})
	r := lost(3, 2, 20)
	r.Damaged = bad
	must(t, kept, Command{Key: "h", Recover: r})
	s = must(t, s, Command{Key: "e", Recover: lost(3, 2, 20)})
	j := s.Job("job-1")
	if len(j.Checkpoints) != 2 || j.Newest().Number != 2 || j.Begun != 3 || j.LastLoss != "node a is lost" {
		t.Errorf("%+v", j)
	}
	refused(t, s, Command{Key: "third", Begin: &Begin{Job: "job-1", Epoch: 2, Number: 3}}, "has already started")
}

// Another job may run while one is suspended. If the suspended job is resumed, it waits for that
// job to end.
func TestSuspendedJobYieldsToTheNext(t *testing.T) {
	s := running(t, Checkpoints{})
	s = must(t, s, Command{Key: "s2", Submit: &Submit{Bundle: s.Job("job-1").Bundle}})
	turn := func(want string) {
		t.Helper()
		if got := s.Current(); got == nil || got.ID != want {
			t.Errorf("the turn is of %+v, not of %s", got, want)
		}
	}
	s = must(t, s, Command{Key: "b", Begin: &Begin{Job: "job-1", Epoch: 1, Number: 1}})
	s = must(t, s, Command{Key: "c", Commit: saved(1, 1, 10, 1)})
	s = must(t, s, Command{Key: "m", Move: &Move{Job: "job-1", To: Suspending}})
	turn("job-1")
	s = must(t, s, Command{Key: "m2", Move: &Move{Job: "job-1", To: Suspended, Epoch: 1}})
	turn("job-2")
	s = must(t, s, Command{Key: "go", Move: &Move{Job: "job-1", To: Running}})
	turn("job-1") // job-2 has not started
	s = must(t, s, Command{Key: "m3", Recover: recovery(1, 1, 10)})
	turn("job-1")
	s = must(t, s, Command{Key: "m4", Move: &Move{Job: "job-1", To: Suspending}})
	s = must(t, s, Command{Key: "m5", Move: &Move{Job: "job-1", To: Suspended, Epoch: 2}})
	s = must(t, s, Command{Key: "st2", Start: startOf("job-2")})
	s = must(t, s, Command{Key: "go2", Move: &Move{Job: "job-1", To: Running}})
	turn("job-2")
	if again := must(t, s, Command{Key: "m6", Move: &Move{Job: "job-1", To: Suspending}}).Job("job-1"); again.Phase != Suspended || !again.Away {
		t.Errorf("a job that waits for its turn is suspended: %+v", again)
	}
	s = must(t, s, Command{Key: "e", End: &End{Job: "job-2", Epoch: 3, Phase: Done}})
	turn("job-1")
}

func TestPlansWithAnArchive(t *testing.T) {
	node := func(name string) Node { return Node{Name: name, Boot: "1", Role: Both, Alive: true} }
	at := func(n uint64, archived bool) Checkpoint {
		return Checkpoint{Number: n, Epoch: 1, At: sim.Time(n), Chain: []uint64{n}, Recorder: 1, Parts: []CheckpointPart{
			{Member: "a", Partner: "b", Base: n, Archived: archived}, {Member: "b", Partner: "c", Base: n, Archived: archived}, {Member: "c", Partner: "a", Base: n, Archived: archived},
		}}
	}
	job := &Job{ID: "job-1", Epoch: 1, Members: []string{"a", "b", "c"}, Boots: []string{"1", "1", "1"}, Owner: []int{0, 1, 2}, Checkpoints: []Checkpoint{at(1, true), at(2, true), at(3, false)}}
	gone := []Damage{{3, 1, "b"}, {3, 1, "c"}}
	for i, x := range []struct {
		damaged []Damage
		there   []Node
		wait    holderWait
		want    string
	}{
		{nil, []Node{node("a"), node("b"), node("c")}, holderWait{true, true}, "3 lost 0 [{0 a false} {1 b false} {2 c false}] recorder 1"},
		{nil, []Node{node("a")}, holderWait{true, true}, "checkpoint 3 at 3ns: part 1"},
		{nil, []Node{node("a")}, holderWait{false, true}, "checkpoint 3 at 3ns: part 1"},
		{nil, []Node{node("a")}, holderWait{false, false}, "2 lost 3 [{0 a false} {1 a true} {2 a false}] recorder 0"},
		{gone, []Node{node("a")}, holderWait{true, true}, "checkpoint 2 at 2ns: part 1"},
		{gone, []Node{node("a")}, holderWait{false, true}, "2 lost 3 [{0 a false} {1 a true} {2 a false}] recorder 0"},
		{append(gone, Damage{2, 1, Archive}, Damage{2, 1, "b"}, Damage{2, 1, "c"}), []Node{node("a")}, holderWait{false, true}, "1 lost 3 [{0 a false} {1 a true} {2 a false}] recorder 0"},
		{append(gone, Damage{2, 1, Archive}, Damage{2, 1, "b"}, Damage{2, 1, "c"}, Damage{1, 1, Archive}, Damage{1, 1, "b"}, Damage{1, 1, "c"}), []Node{node("a")}, holderWait{false, true}, "hopeless"},
		{append(gone, Damage{2, 1, "b"}, Damage{2, 1, "c"}), []Node{node("a"), node("b")}, holderWait{true, true}, "2 lost 3 [{0 a false} {1 b true} {2 a false}] recorder 1"},
	} {
		rec, missing := planRecovery(job, pool{there: x.there}, x.damaged, x.wait)
		got := ""
		switch {
		case missing != nil && missing.permanent:
			got = "hopeless"
		case missing != nil:
			got = missing.text
		default:
			got = fmt.Sprintf("%d lost %d %v recorder %d", rec.Restore.Number, rec.Lost, rec.Restore.Sources, rec.Recorder)
		}
		if !strings.Contains(got, x.want) {
			t.Errorf("case %d: %s, expected %s", i, got, x.want)
		}
	}
	// The checkpoint of another cluster names holders with the same names as these nodes, which do
	// not have its parts.
	job = &Job{ID: "job-1", Epoch: 10, Members: []string{"a"}, Boots: []string{"1"}, Owner: []int{0}, Spec: Spec{Regions: 1}, From: NewOrigin("r", at(3, false))}
	job.Checkpoints = []Checkpoint{job.From.Checkpoint}
	rec, missing := planRecovery(job, pool{there: []Node{node("a"), node(Archive)}}, nil, holderWait{true, true})
	if missing != nil || fmt.Sprint(rec.Restore.Sources) != "[{0 a true} {1 a true} {2 a true}]" {
		t.Errorf("%+v %+v", rec, missing)
	}
}

// commitSpy is an executor that records the last checkpoint committed before its job is dropped.
type commitSpy struct {
	Executor
	committed, atDrop uint64
}

func (x *commitSpy) Committed(n uint64, _ []Checkpoint) { x.committed = n }
func (x *commitSpy) Drop(string)                        { x.atDrop = x.committed }

// A member that reads the log late must still copy its part of the last checkpoint to the archive.
func TestCommitAndSuspensionInOneState(t *testing.T) {
	s, x := running(t, Checkpoints{}), &commitSpy{}
	a := NewAgent("a", "1", Config{}, x)
	a.assignment = newAssignment(s.Job("job-1"), 0)
	a.assignment.stage = Going
	s = must(t, s, Command{Key: "m", Move: &Move{Job: "job-1", To: Suspending}})
	s = must(t, s, Command{Key: "b", Begin: &Begin{Job: "job-1", Epoch: 1, Number: 1}})
	s = must(t, s, Command{Key: "c", Commit: saved(1, 1, 10, 1)})
	a.follow(must(t, s, Command{Key: "m2", Move: &Move{Job: "job-1", To: Suspended, Epoch: 1}}))
	if x.atDrop != 1 {
		t.Errorf("the job was dropped after checkpoint %d, not 1", x.atDrop)
	}
}
