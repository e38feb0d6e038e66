// Package chaoscmd implements the chaos command.
package chaoscmd

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/chaos"
	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/usage"
)

const (
	// defaultSeeds and maxSeeds are the default and the maximum of --seeds.
	defaultSeeds = 1000
	maxSeeds     = 1_000_000_000
)

// Command returns the chaos command.
func Command(e *command.Env) *cobra.Command {
	seeds := &command.Count{Most: maxSeeds}
	var first uint64
	var queue, participants bool
	var format *command.Word
	cmd := &cobra.Command{
		Use:   "chaos [flags]",
		Short: "Test the cluster protocol with deterministic fault injection",
		Long: `Simulates clusters of one to eight nodes in virtual time. Each seed determines a topology, settings, a small
random model and faults (crashes, pauses, partitions, packet loss, elections, clock jumps). The outcome must
match a fault-free run event for event, and invariants are checked at every step. Some seeds have a full disk or
a broken link that never heals, and the healthy nodes must finish all the same. With --queue, several owners' jobs
share the nodes: limits must hold, no node may idle while a job could use it, and a fault of one job must not roll
back another.

A failing seed is reported with a command to reproduce it, the faults needed to trigger it and the events
leading up to it.

Exit codes: 0 all seeds passed, 1 a seed failed, 2 bad usage, 130 interrupted.`,
		Args: command.NoArguments,
		RunE: e.WrapRun(func(cmd *cobra.Command, _ []string) error {
			o := chaos.Options{Seed: first, Seeds: defaultSeeds, Queue: queue, Participants: participants, Progress: chaosProgress(e)}
			if seeds.N > 0 {
				o.Seeds = uint64(seeds.N)
			}
			if first+o.Seeds < first {
				return usage.Errorf("--seed %d: %d seeds would overflow the seed range", first, o.Seeds)
			}
			r := chaos.Campaign(cmd.Context(), o)
			if err := Print(e, r, first, format.Text == "json"); err != nil {
				return err
			}
			switch {
			case len(r.Findings) > 0:
				return fmt.Errorf("%d of %d seeds failed", len(r.Findings), r.Seeds)
			case r.Seeds < o.Seeds:
				return command.ErrInterrupted
			}
			return nil
		}),
	}
	cmd.Flags().Var(seeds, "seeds", fmt.Sprintf("number of seeds to run (default %d)", defaultSeeds))
	cmd.Flags().Uint64Var(&first, "seed", 0, "start at seed `S`")
	cmd.Flags().BoolVar(&queue, "queue", false, "run several jobs of several owners per seed, which share the nodes")
	cmd.Flags().BoolVar(&participants, "participants", false, "add participants to every job, which send it inputs and make it wait")
	format = command.FormatFlag(cmd)
	return cmd
}

// chaosProgress returns a callback that prints a progress line every few seconds.
func chaosProgress(e *command.Env) func(chaos.Progress) {
	start := time.Now()
	next := start.Add(cmp.Or(e.FirstLine, command.LineEvery))
	return func(p chaos.Progress) {
		now := time.Now()
		if now.Before(next) {
			return
		}
		next = now.Add(command.LineEvery)
		fmt.Fprintf(e.Stderr, "%d of %d seeds, %.0f per second, %d failed\n", p.Done, p.Seeds, float64(p.Done)/now.Sub(start).Seconds(), p.Findings)
	}
}

// ReportJSON is the output of chaos -o json.
type ReportJSON struct {
	Seed     uint64             `json:"seed"`
	Seeds    uint64             `json:"seeds"`
	Twice    uint64             `json:"twice"`
	Steps    uint64             `json:"steps"`
	Seconds  float64            `json:"simulated_seconds"`
	Wall     float64            `json:"wall_seconds"`
	Counts   chaosCountsJSON    `json:"counts"`
	Findings []chaosFindingJSON `json:"findings"`
}

type chaosCountsJSON struct {
	Nodes      uint64 `json:"nodes"`
	Jobs       uint64 `json:"jobs"`
	Recoveries uint64 `json:"recoveries"`
	Failed     uint64 `json:"jobs_failed"`
	Faults     uint64 `json:"faults"`
	Crashes    uint64 `json:"crashes"`
	Elections  uint64 `json:"elections"`
	Takeovers  uint64 `json:"takeovers"`
	Frames     uint64 `json:"frames"`
	FramesLost uint64 `json:"frames_lost"`
	Turns      uint64 `json:"turns"`
	Bounds     uint64 `json:"bounds_checked"`
	Cuts       uint64 `json:"cuts"`
	Migrated   uint64 `json:"entities_migrated"`
	Balances   uint64 `json:"balances"`
	HandOvers  uint64 `json:"hand_overs"`
	Joined     uint64 `json:"joined"`
	Drained    uint64 `json:"drained"`
	Upsets     uint64 `json:"upsets"`
	Widenings  uint64 `json:"widenings"`
	// Checkpoint counters.
	Commits     uint64 `json:"checkpoints_committed"`
	Abandoned   uint64 `json:"shares_given_up"`
	Restores    uint64 `json:"restores"`
	Unfit       uint64 `json:"copies_found_bad"`
	Surrendered uint64 `json:"jobs_without_a_good_copy"`
	// Kills counts killed processes by their role and by the job's phase.
	Kills   []KillsJSON      `json:"kills"`
	Queue   chaosQueueJSON   `json:"queue"`
	Shares  chaos.Shares     `json:"shares"`
	Inputs  chaosInputsJSON  `json:"inputs"`
	Lasting chaosLastingJSON `json:"lasting"`
}

type chaosLastingJSON struct {
	Faults   uint64 `json:"faults"`
	Repaired uint64 `json:"repaired"`
	SetAside uint64 `json:"set_aside"`
}

type chaosInputsJSON struct {
	Accepted  uint64 `json:"accepted"`
	Repeats   uint64 `json:"repeats"`
	Released  uint64 `json:"released"`
	Endings   uint64 `json:"endings"`
	RollOvers uint64 `json:"roll_overs"`
}

type chaosQueueJSON struct {
	Passed     uint64 `json:"passed"`
	Outranked  uint64 `json:"outranked"`
	LeftPaused uint64 `json:"left_paused"`
	OutOfTime  uint64 `json:"out_of_time"`
}

// KillsJSON counts the processes of one role that were killed in one phase of the job.
type KillsJSON struct {
	Role  string `json:"role"`
	Phase string `json:"phase"`
	Kills uint64 `json:"kills"`
}

type chaosFindingJSON struct {
	Seed    uint64   `json:"seed"`
	Step    uint64   `json:"step"`
	At      float64  `json:"simulated_seconds"`
	Wrong   string   `json:"wrong"`
	Command string   `json:"command"`
	Cluster string   `json:"cluster"`
	Faults  []string `json:"faults"`
	Needed  []string `json:"faults_needed"`
	Last    []string `json:"last_events"`
}

// Print prints the report of a campaign.
func Print(e *command.Env, r *chaos.Report, first uint64, asJSON bool) error {
	if asJSON {
		return e.PrintJSON(newReportJSON(r, first))
	}
	var b strings.Builder
	for _, f := range r.Findings {
		fmt.Fprintf(&b, "%s\n", f)
	}
	c := &r.Counts
	fmt.Fprintf(&b, "%d seeds starting at %d (%d run twice), %d failed\n", r.Seeds, first, r.Again, len(r.Findings))
	fmt.Fprintf(&b, "%d steps, %v of simulated time in %v\n", r.Steps, r.Time.Round(time.Second), r.Elapsed.Round(time.Millisecond))
	fmt.Fprintf(&b, "%d nodes, %d jobs (%d recoveries, %d expected model failures), %d cuts\n", c.Nodes, c.Jobs, c.Recoveries, c.Failed, c.Cuts)
	fmt.Fprintf(&b, "%d faults, %d crashes, %d elections, %d takeovers\n", c.Faults, c.Crashes, c.Elections, c.Takeovers)
	fmt.Fprintf(&b, "%d frames (%d lost), %d turns, %d bounds checked\n", c.Frames, c.FramesLost, c.Turns, c.Bounds)
	fmt.Fprintf(&b, "%d checkpoints committed, %d parts abandoned, %d restores, %d damaged copies found, "+
		"%d jobs without a good copy\n", c.Commits, c.Abandoned, c.Restores, c.Unfit, c.Surrendered)
	fmt.Fprintf(&b, "%d entities migrated to other members\n", c.Migrated)
	fmt.Fprintf(&b, "%d new maps adopted, %d margins widened after a long jump\n", c.Balances, c.Widenings)
	fmt.Fprintf(&b, "%d hand-overs (%d nodes joined, %d drained), %d kills and elections aimed at them\n", c.HandOvers, c.Joined, c.Drained, c.Upsets)
	fmt.Fprintf(&b, "%d jobs overtook one that could not start; %d were suspended for another, %d while paused; %d ran out of time\n",
		c.Queue.Passed, c.Queue.Outranked, c.Queue.LeftPaused, c.Queue.OutOfTime)
	printShares(&b, r.Counts.Shares)
	fmt.Fprintf(&b, "%d faults did not heal; a job had to wait for the repair of %d; jobs were set aside %d times\n",
		c.Lasting.Faults, c.Lasting.Repaired, c.Lasting.SetAside)
	if in := c.Inputs; in != (chaos.InputCounts{}) {
		fmt.Fprintf(&b, "%d inputs accepted, %d changes repeated, %d participants released; %d complete runs waited for participants to leave\n",
			in.Accepted, in.Repeats, in.Released, in.Endings)
		fmt.Fprintf(&b, "%d journal rollovers\n", in.RollOvers)
	}
	printKills(&b, &c.Kills)
	return e.Printf("%s", b.String())
}

// printShares prints what jobs did beside one another.
func printShares(b *strings.Builder, s chaos.Shares) {
	fmt.Fprintf(b, "%d jobs started beside others, and %d went on while another rolled back; jobs grew %d times and shrank %d times\n",
		s.Overlapped, s.Spared, s.Grew, s.Shrank)
	fmt.Fprintf(b, "%d jobs passed one that waited for nodes, and %d made way for it; %d sweeps got nodes\n", s.Passed, s.GaveWay, s.Sweeps)
	fmt.Fprintf(b, "%d ended jobs were resumed (%d to a later end), %d deleted and %d expired; %d starts lacked an expected node\n",
		s.Resumed, s.Extended, s.Deleted, s.Expired, s.Shorthanded)
	fmt.Fprintf(b, "%d submissions exceeded a limit; %d limits were set below what their owner had\n", s.Refused, s.Lowered)
}

// printKills prints a table of killed processes, by their role and by the job's phase.
func printKills(b *strings.Builder, kills *chaos.Kills) {
	w := tabwriter.NewWriter(b, 0, 0, 2, ' ', tabwriter.AlignRight)
	head := "killed in\t"
	rows := ""
	last := ""
	kills.Each(func(role, phase string, n uint64) {
		if role != last {
			rows, last = rows+"\n"+role+"\t", role
		}
		if !strings.Contains(rows[1:], "\n") {
			head += phase + "\t"
		}
		rows += strconv.FormatUint(n, 10) + "\t"
	})
	fmt.Fprintln(w, head+rows)
	_ = w.Flush() // writing to a Builder cannot fail
}

func newReportJSON(r *chaos.Report, first uint64) *ReportJSON {
	c := &r.Counts
	out := &ReportJSON{
		Seed: first, Seeds: r.Seeds, Twice: r.Again, Steps: r.Steps, Seconds: r.Time.Seconds(), Wall: r.Elapsed.Seconds(),
		Counts: chaosCountsJSON{
			c.Nodes, c.Jobs, c.Recoveries, c.Failed, c.Faults, c.Crashes, c.Elections, c.Takeovers, c.Frames, c.FramesLost, c.Turns, c.Bounds, c.Cuts,
			c.Migrated, c.Balances, c.HandOvers, c.Joined, c.Drained, c.Upsets, c.Widenings, c.Commits, c.Abandoned, c.Restores, c.Unfit, c.Surrendered, nil,
			chaosQueueJSON(c.Queue), c.Shares, chaosInputsJSON(c.Inputs),
			chaosLastingJSON(c.Lasting),
		},
		Findings: []chaosFindingJSON{},
	}
	c.Kills.Each(func(role, phase string, n uint64) {
		out.Counts.Kills = append(out.Counts.Kills, KillsJSON{role, phase, n})
	})
	for _, f := range r.Findings {
		out.Findings = append(out.Findings, chaosFindingJSON{
			f.Seed, f.Step, f.Time.Seconds(), f.Wrong, f.Command, f.Cluster, list(f.Faults), list(f.Needed), list(f.Last),
		})
	}
	return out
}

// list returns a non-nil copy of s, so that JSON shows [] instead of null.
func list(s []string) []string { return append([]string{}, s...) }
