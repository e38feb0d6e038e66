package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/scenario"
)

// submitFlags are the flags of the submit command as they were given.
type submitFlags struct {
	file, from              string
	name, seed, end, pace   string
	balance                 balanceFlag
	set                     []string
	record                  *word
	regions, nodes, workers count
	watch, quiet            bool
	saves                   jobSaves
	checkpoints             control.Checkpoints
}

func (e *env) submitCommand() *cobra.Command {
	f := &submitFlags{regions: count{most: node.MaxRegions}, nodes: count{most: node.MaxRegions}, workers: count{most: node.MaxRegions},
		record: &word{allowed: record.Levels(), name: "LEVEL"}}
	cmd := &cobra.Command{
		Use:   "submit FILE [flags]",
		Short: "Submit a scenario to a cluster",
		Long: `Validates the scenario in FILE, bundles it with the files it reads, submits it to a cluster and prints the job ID.
With --watch, follows the job until it finishes; Ctrl-C stops watching and leaves the job running.

With --from NAME, resumes a run from the cluster's archive instead, on any number of nodes and regions. It uses
the newest checkpoint, or the one selected with NAME@NUMBER; simnode archives lists the runs.

Results do not depend on nodes, regions, workers or checkpoints. A job that loses a node resumes on the
remaining nodes from its last checkpoint, or from the beginning if it has none.

` + strings.Replace(watchCodes, "bad usage", "bad usage or scenario", 1),
		Args:              submitted,
		ValidArgsFunction: scenarioFiles,
	}
	flags := cmd.Flags()
	flags.StringVar(&f.name, "name", "", "display `NAME` of the job (default: derived from FILE)")
	flags.StringVar(&f.seed, "seed", "", "random seed `S` (default: from the scenario)")
	flags.StringVar(&f.end, "end", "", "end time `T`, such as \"6 h\" (default: from the scenario)")
	flags.StringVar(&f.pace, "pace", "", paceUsage)
	flags.StringArrayVar(&f.set, "set", nil, "override a scenario value with `path=value`, such as params.radars=10 (repeatable; the last one wins)")
	flags.Var(f.record, "record", "override the scenario's recording level: "+strings.Join(record.Levels(), ", "))
	flags.Var(&f.regions, "regions", "number of regions (default: two per worker; 1 with zero lookahead)")
	flags.Var(&f.nodes, "nodes", "number of worker nodes to wait for (default: the expected cluster size)")
	flags.Var(&f.workers, "workers", "number of regions each node runs in parallel (default: its number of CPUs)")
	f.balance.add(flags, "auto, or with --from that of the archived run")
	f.saves.add(flags)
	flags.StringVar(&f.from, "from", "", "resume archived run `NAME`; NAME@N selects checkpoint N")
	flags.BoolVar(&f.watch, "watch", false, "follow the job until it finishes and print its summary instead of its ID")
	flags.BoolVar(&f.quiet, "no-progress", false, "do not show progress with --watch")
	if err := cmd.RegisterFlagCompletionFunc("record", f.record.complete); err != nil {
		panic(err) // the flag is missing above
	}
	return e.clientCommand(cmd, func(ctx context.Context, c *api.Client, cf *clientFlags, args []string) error {
		if len(args) > 0 {
			f.file = e.locate(args[0])
		}
		for _, name := range []string{"name", "seed", "end", "pace", "from"} {
			if flag := flags.Lookup(name); flag.Changed && flag.Value.String() == "" {
				return usagef("--%s must not be empty: set a value or omit the flag", name)
			}
		}
		var err error
		if f.checkpoints, err = f.saves.spec(flags); err != nil {
			return err
		}
		return e.submit(ctx, c, f, cf.format.text)
	})
}

// submit is the submit command: check, pack, hand in, and follow if asked.
func (e *env) submit(ctx context.Context, c *api.Client, f *submitFlags, format string) error {
	s, err := e.submission(ctx, f)
	if err != nil {
		return err
	}
	stop := e.explainWait(ctx, c)
	job, err := c.Submit(ctx, s)
	stop()
	if err != nil {
		return err
	}
	if f.watch {
		p := e.newProgress(f.quiet)
		if !f.quiet {
			p.say(fmt.Sprintf("%s submitted", visible(job)))
		}
		return e.watch(ctx, c, job, format, p, f.quiet)
	}
	if format == "json" {
		return e.printJSON(struct {
			Job string `json:"job"`
		}{job})
	}
	_, err = fmt.Fprintln(e.stdout, visible(job))
	return err
}

// submission makes what is handed in.
func (e *env) submission(ctx context.Context, f *submitFlags) (api.Submission, error) {
	s := api.Submission{Name: f.name, Spec: f.spec(), From: f.from}
	if f.from != "" {
		return s, nil
	}
	bundle, err := e.pack(ctx, f)
	if err != nil {
		return s, err
	}
	s.Bundle = bundle.Data
	if s.Name == "" {
		s.Name = scenarioName(f.file)
	}
	return s, nil
}

// submitted takes a scenario as the only argument, or none with --from.
func submitted(cmd *cobra.Command, args []string) error {
	flags := cmd.Flags()
	if !flags.Changed("from") {
		return oneFile(cmd, args)
	}
	if len(args) > 0 {
		return fmt.Errorf("specify either a scenario (%q) or --from, not both", args[0])
	}
	for _, name := range []string{"seed", "end", "set", "record"} {
		if flags.Changed(name) {
			return fmt.Errorf("--%s cannot be used with --from: the run keeps its original settings", name)
		}
	}
	return nil
}

// Times of explainWait.
const (
	quietFor   = time.Second
	explainFor = 2 * time.Second
)

// explainWait says what a request that takes long waits for, if it is a coordinator. The function that it returns
// ends it.
func (e *env) explainWait(ctx context.Context, c *api.Client) (stop func()) {
	over, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		select {
		case <-over.Done():
			return
		case <-time.After(quietFor):
		}
		ctx, cancel := context.WithTimeout(ctx, explainFor)
		defer cancel()
		nodes, err := c.Nodes(ctx)
		if err != nil || slices.ContainsFunc(nodes, func(n api.NodeStatus) bool { return n.Leader }) {
			return
		}
		fmt.Fprintf(e.stderr, "%s: waiting for a coordinator: %s\n", e.program, whoIsThere(nodes))
	}()
	return func() {
		cancel()
		<-done
	}
}

// whoIsThere tells which nodes that may coordinate are there and which are not.
func whoIsThere(nodes []api.NodeStatus) string {
	var there, missing []string
	for _, n := range nodes {
		switch {
		case n.Role == control.Works:
		case n.State == "alive", n.State == api.Draining:
			there = append(there, visible(n.Name))
		default:
			missing = append(missing, visible(n.Name)+" ("+visible(n.State)+")")
		}
	}
	text := "available coordinator nodes: " + strings.Join(there, ", ")
	if len(there) == 0 {
		text = "no coordinator node is available"
	}
	if len(missing) > 0 {
		text += "; missing: " + strings.Join(missing, ", ")
	}
	return text
}

func (f *submitFlags) spec() control.Spec {
	return control.Spec{Seed: f.seed, End: f.end, Set: f.set, Record: f.record.text, Pace: f.pace, Regions: f.regions.n, Nodes: f.nodes.n, Workers: f.workers.n,
		Checkpoints: f.checkpoints, Balance: f.balance.text}
}

// pack checks the scenario and packs it. Like load it leaves a setup that does not end to itself when ctx
// is done.
func (e *env) pack(ctx context.Context, f *submitFlags) (*scenario.Bundle, error) {
	bundle, err := inBackground(ctx, f.file, func() (*scenario.Bundle, error) {
		return scenario.Pack(f.file, scenario.Options{Models: e.models, Set: f.set, Seed: f.seed, End: f.end, Pace: f.pace})
	})
	if err != nil {
		return nil, err
	}
	if err := bundle.Scenario.CheckRun(max(f.regions.n, 1), max(f.workers.n, 1)); err != nil {
		return nil, usageError{err}
	}
	return bundle, nil
}
