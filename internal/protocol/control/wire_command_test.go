package control

import (
	"math"
	"slices"
	"strings"
	"testing"
)

// loggedCommand returns a command as the log reads it.
func loggedCommand(t *testing.T, c Command) Command {
	t.Helper()
	c.Key = "key"
	data, err := MarshalCommand(c)
	if err == nil {
		c, err = UnmarshalCommand(data)
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestTheLogTakesAnyReason(t *testing.T) {
	for _, middle := range []string{
		"short",
		strings.Repeat("<", 2*maxText),
		strings.Repeat("€", maxText),
		strings.Repeat("a\xff", maxLoss/4),
		strings.Repeat("a\xff", maxText/3),
	} {
		reason := "first " + middle + " last"
		end := &End{Job: "job-1", Phase: Failed, Reason: reason}
		aside := &SetAside{Job: "job-1", Cause: Blocked, Reason: reason}
		move := &Move{Job: "job-1", To: Stopping, Cause: ParticipantLost, By: reason}
		again := recovery(1, 1, 10)
		again.Reason = reason
		for i, got := range []string{
			loggedCommand(t, Command{End: end}).End.Reason,
			loggedCommand(t, Command{SetAside: aside}).SetAside.Reason,
			loggedCommand(t, Command{Move: move}).Move.By,
			loggedCommand(t, Command{Recover: again}).Recover.Reason,
		} {
			if !strings.HasPrefix(got, "first "+middle[:1]) || !strings.HasSuffix(got, " last") {
				t.Errorf("command %d has the reason %.40q of %d bytes", i, got, len(got))
			}
		}
		if end.Reason != reason || aside.Reason != reason || move.By != reason || again.Reason != reason {
			t.Error("the caller's command has changed")
		}
	}
}

func TestAResultTooLargeForTheLogFailsItsJob(t *testing.T) {
	end := &End{Job: "job-1", Phase: Done, Result: make([]byte, MaxResult)}
	if got := loggedCommand(t, Command{End: end}).End; got.Phase != Done || len(got.Result) != MaxResult {
		t.Errorf("the largest result ends as %s", got.Phase)
	}
	end.Result = append(end.Result, 0)
	got := loggedCommand(t, Command{End: end}).End
	if got.Phase != Failed || !strings.Contains(got.Reason, "the summary of the results has 1048577 bytes") {
		t.Errorf("%s: %s", got.Phase, got.Reason)
	}
}

func TestTheCommandsOfTheLargestJobFitTheLog(t *testing.T) {
	name := strings.Repeat("n", 64)
	names, owner := slices.Repeat([]string{name}, MaxMembers), slices.Repeat([]int{MaxMembers}, MaxRegions)
	part := CheckpointPart{
		Member: name, Boot: name, Partner: name, Root: name, Regions: []int{MaxRegions}, Base: math.MaxUint64,
		Chunks: math.MaxInt32, Bytes: math.MaxUint64, Entities: math.MaxUint64, Events: math.MaxUint64,
		Digest: math.MaxUint64,
	}
	restore := &Restore{Sources: slices.Repeat([]Source{{Part: MaxMembers, Node: name, Archive: true}}, MaxMembers)}
	for key, c := range map[string]Command{
		"commit":  {Commit: &Commit{Checkpoint: Checkpoint{Parts: slices.Repeat([]CheckpointPart{part}, MaxMembers)}}},
		"recover": {Recover: &Recover{Members: names, Boots: names, Owner: owner, Restore: restore}},
	} {
		if data, err := MarshalCommand(c); err != nil || len(data) > maxCommand/2 {
			t.Errorf("%s has %d bytes of %d: %v", key, len(data), maxCommand, err)
		}
	}
}
