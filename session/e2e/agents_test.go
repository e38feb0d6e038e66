package e2e

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/agents"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/agenttest"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/summary"
)

// cellRun returns the options of a run that writes its agents at 0, 2, 4 and 5 s.
func cellRun(t *testing.T) session.Options {
	t.Parallel()
	file := agenttest.Scenario(t, "end: 5 s\nrecord: {agents: 2 s, report: false}")
	return session.Options{Models: []sim.Model{agenttest.Model()}, File: file, Out: t.TempDir()}
}

func complete(t *testing.T, o session.Options) *summary.Summary {
	t.Helper()
	s, err := session.Start(t.Context(), o).Wait(t.Context())
	check(t, err)
	return s
}

// The runs share an output directory, so each must also remove the files of the one before.
//
//simnode:race
func TestAgentFilesEqualAllInEveryLayout(t *testing.T) {
	o := cellRun(t)
	want := agenttest.Want(t, o.File, 0, 2, 4, 5)
	var digests []string
	for _, change := range []func(){
		func() { o.Regions = 1 },
		func() { o.Regions, o.Balance = 5, "every=1s" },
		func() { o.Regions, o.Sync = 3, "speculative" },
	} {
		change()
		s := complete(t, o)
		agenttest.Compare(t, o.Out, want)
		if a := s.AgentFiles; len(a) != 1 || a[0].Rows != int64(len(want)) || a[0].Times != 4 || a[0].Sample != 1 {
			t.Errorf("the summary says %+v", a)
		}
		digests = append(digests, s.Digest)
	}
	own := filepath.Join(o.Out, "agents", "notes.txt")
	check(t, os.WriteFile(own, nil, 0o666))
	o.Set = []string{"record.agents=none"}
	if digests = append(digests, complete(t, o).Digest); len(slices.Compact(digests)) != 1 {
		t.Errorf("the digests are %v", digests)
	}
	if left, _ := filepath.Glob(filepath.Join(o.Out, "agents*", "*")); !slices.Equal(left, []string{own}) {
		t.Errorf("a run without agents has left %v", left)
	}
}

func TestAgentSampleIsStableAndTheReportNamesIt(t *testing.T) {
	o := cellRun(t)
	o.Set, o.Regions = []string{"record.agent_sample=25%", "record.report=true"}, 2
	complete(t, o)
	agenttest.Compare(t, o.Out, slices.DeleteFunc(agenttest.Want(t, o.File, 0, 2, 4, 5), func(row string) bool {
		id, err := strconv.ParseUint(strings.Split(row, "|")[2], 10, 64)
		check(t, err)
		return !agents.Share(0.25).Has(id)
	}))
	page, err := os.ReadFile(filepath.Join(o.Out, summary.Page))
	check(t, err)
	if !strings.Contains(string(page), "cells has a sample of 25 % of the agents at 4 times") {
		t.Error("the report does not describe the sample")
	}
}

// One block then has more agents than a row group.
func TestManyFinalAgentsFillSeveralRowGroups(t *testing.T) {
	tier.Slow(t)
	o := cellRun(t)
	o.File = agenttest.Scenario(t, "end: 1 ns\nparams: {cells: 70000}\nrecord: {agents: end, report: false}")
	o.Regions = 1
	complete(t, o)
	agenttest.Compare(t, o.Out, agenttest.Want(t, o.File, 1e-9))
}

func TestAgentFilesFollowCheckpoints(t *testing.T) {
	o := cellRun(t)
	o.Data, o.Regions = t.TempDir(), 2
	o.Checkpoints.EverySim, o.Checkpoints.Archive = sim.Second, t.TempDir()
	complete(t, o)

	// The agents of the first end, at 5 s, are no longer final. Those at 4 s stay.
	later := session.Options{Models: o.Models, Data: o.Data, End: "7 s", Regions: 3, Out: t.TempDir()}
	complete(t, later)
	agenttest.Compare(t, later.Out, agenttest.Want(t, o.File, 0, 2, 4, 6, 7))
	agenttest.Compare(t, o.Out, agenttest.Want(t, o.File, 0, 2, 4, 5))

	elsewhere := session.Options{Models: o.Models, From: o.Checkpoints.Archive, Data: t.TempDir(), End: "8 s", Regions: 1}
	complete(t, elsewhere)
	out := filepath.Join(elsewhere.Data, "results")
	agenttest.Compare(t, out, agenttest.Want(t, o.File, 0, 2, 4, 6, 8))

	again := session.Options{Models: o.Models, Data: elsewhere.Data, End: "9 s", Set: []string{"record.agents=none"}}
	if _, err := session.Start(t.Context(), again).Wait(t.Context()); err == nil || !strings.Contains(err.Error(), "record.agents=end") {
		t.Fatalf("a resume without agents: %v", err)
	}
	first, _ := filepath.Glob(filepath.Join(out, "agents", "cells", "step-000000000-*"))
	for _, path := range first {
		check(t, os.Remove(path))
	}
	again.Set = []string{"record.agents=end"}
	if s := complete(t, again); !strings.Contains(strings.Join(s.Warnings, "\n"), "missing, with the agents from 0 s to 0 s") {
		t.Errorf("the warnings are %q", s.Warnings)
	}
	agenttest.Compare(t, out, agenttest.Want(t, o.File, 2, 4, 6, 9))
}

func TestResumeMayBeginToWriteAgents(t *testing.T) {
	o := cellRun(t)
	o.Data, o.Set = t.TempDir(), []string{"record.agents=none"}
	complete(t, o)
	complete(t, session.Options{Models: o.Models, Data: o.Data, End: "7 s", Set: []string{"record.agents=3 s"}})
	agenttest.Compare(t, o.Out, agenttest.Want(t, o.File, 6, 7))
}

func TestLocalNodesWriteTheirOwnAgents(t *testing.T) {
	if testing.Short() {
		t.Skip("starts processes")
	}
	o := cellRun(t)
	o.Nodes = 2
	complete(t, o)
	agenttest.Compare(t, o.Out, agenttest.Want(t, o.File, 0, 2, 4, 5))
}

func TestPanicOfAnAttributeEndsARunThatWritesAgents(t *testing.T) {
	o := cellRun(t)
	o.Set = []string{"params.broken=true"}
	_, err := session.Start(t.Context(), o).Wait(t.Context())
	if err == nil || !strings.Contains(err.Error(), "writing the agents of cells at 0s: an attribute panicked: no half") {
		t.Errorf("got %v", err)
	}
	agenttest.Compare(t, o.Out, nil)
}

func TestRequestForAgentsIsCheckedBeforeTheRun(t *testing.T) {
	o := cellRun(t)
	for set, want := range map[string]string{
		"record.agents=1.5 s":     "use a multiple of the step, such as 2s",
		"record.agents=10":        "an interval such as 10 s, end for",
		"record.agents=0 s":       "not above 0",
		"record.agents=[1 s]":     "an interval such as 10 s, end for",
		"record.agent_sample=100": "give the share of the agents",
		"record.agent_sample=0":   "more than 0",
	} {
		_, err := scenario.Load(o.File, scenario.Options{Models: o.Models, Set: []string{set}})
		if !errors.As(err, new(scenario.Problems)) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", set, err)
		}
	}
	for set, want := range map[string]string{
		"record.agents=end":       "model phold has no swarm",
		"record.agent_sample=0.5": "also set record.agents",
	} {
		_, err := scenario.Load("../../scenarios/phold.yaml", scenario.Options{Models: models.All(), Set: []string{set}})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", set, err)
		}
	}
}
