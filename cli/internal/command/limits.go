package command

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// limitsFlags holds the changes that the limits command is to make.
type limitsFlags struct {
	owner                   string
	nodes, queued, priority limit
	reset                   bool
	ownersOnly              Word
}

func (e *Env) limitsCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "limits [flags]",
		Short: "Show or set the limits for the owners of a cluster's jobs",
		Long: `Shows the limits, and each owner's nodes, queued jobs and recent use. Among jobs of equal priority, those of the
owner with less recent use go first. An owner is the name of the token or certificate that a job was submitted with.

--nodes, --queued and --priority change the default limits, or with --owner those of one owner. A limit that is not
given stays as it is. Changes need a token with the role admin, unless the node asks for no credentials.

` + clientCodes,
		Args: NoArguments,
	}
	f := &limitsFlags{
		nodes:      limit{least: 1, most: control.MaxMembers},
		queued:     limit{least: 1, most: control.MaxJobs},
		priority:   limit{least: -control.MaxPriority, most: control.MaxPriority},
		ownersOnly: Word{allowed: []string{"on", "off"}, name: "on|off"},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.owner, "owner", "", "change the limits of the owner `NAME` instead of the default")
	flags.Var(&f.nodes, "nodes", "greatest number of nodes of an owner's jobs together, or none")
	flags.Var(&f.queued, "queued", "greatest number of an owner's jobs in the queue, or none")
	flags.Var(&f.priority, "priority", "highest priority with which an owner may submit, or none")
	flags.BoolVar(&f.reset, "reset", false, "give --owner the default limits again, or remove the default limits")
	f.ownersOnly.Add(cmd, "owners-only", "", "let only a job's owner and administrators stop or change it")
	return e.clientCommand(cmd, func(ctx context.Context, c *api.Client, cf *clientFlags, _ []string) error {
		if err := f.apply(ctx, c, flags); err != nil {
			return err
		}
		status, err := c.Limits(ctx)
		if err != nil {
			return err
		}
		if status.Old != "" {
			e.Notify("this may be stale: " + summary.OneLine(status.Old))
		}
		if f.ownersOnly.Text == "on" && status.Default.Priority == nil {
			e.Notify("a job of higher priority still takes the nodes of others; --priority 0 prevents that")
		}
		if cf.format.Text == "json" {
			return e.PrintJSON(newTeamJSON(status))
		}
		return e.printLimits(status)
	})
}

// apply makes the changes that the flags ask for.
func (f *limitsFlags) apply(ctx context.Context, c *api.Client, flags *pflag.FlagSet) error {
	given := FirstGiven(flags, "nodes", "queued", "priority")
	switch err := NotEmpty(flags, "owner"); {
	case err != nil:
		return err
	case f.reset && given != "":
		return usage.Errorf("--reset removes limits and --%s sets one: use only one", given)
	case f.owner != "" && flags.Changed("owners-only"):
		return usage.Errorf("--owners-only applies to all owners: use it without --owner")
	case f.owner != "" && given == "" && !f.reset:
		return usage.Errorf("--owner needs --nodes, --queued, --priority or --reset; " +
			"without flags, all owners are shown")
	}
	// The switch comes first because it may be refused, and then nothing should have changed.
	if flags.Changed("owners-only") {
		if err := c.SetOwnersOnly(ctx, f.ownersOnly.Text == "on"); err != nil {
			return err
		}
	}
	if f.reset {
		return c.SetLimits(ctx, f.owner, nil)
	}
	if given == "" {
		return nil
	}
	status, err := c.Limits(ctx)
	if err != nil {
		return err
	}
	if status.Old != "" {
		return staleError("the limits that stay are known only", status.Old)
	}
	return c.SetLimits(ctx, f.owner, f.over(status))
}

// over returns the limits that apply now, with those that were given in their place.
func (f *limitsFlags) over(status api.TeamStatus) *api.OwnerLimits {
	limits := status.Default
	isChosen := func(o api.OwnerStatus) bool { return o.Name == f.owner }
	if i := slices.IndexFunc(status.Owners, isChosen); i >= 0 {
		limits = status.Owners[i].Limits
	}
	if f.nodes.given {
		limits.Nodes = *cmp.Or(f.nodes.n, new(0))
	}
	if f.queued.given {
		limits.Queued = *cmp.Or(f.queued.n, new(0))
	}
	if f.priority.given {
		limits.Priority = f.priority.n
	}
	return &limits
}

// limit is the value of a flag that takes a number or none.
type limit struct {
	least, most int
	given       bool
	// n is nil for none.
	n *int
}

func (l *limit) String() string { return "" }
func (l *limit) Type() string   { return "N" }

func (l *limit) Set(text string) error {
	l.given, l.n = true, nil
	if text == "none" {
		return nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < l.least || n > l.most {
		return fmt.Errorf("use a whole number from %d to %d, or none for no limit", l.least, l.most)
	}
	l.n = &n
	return nil
}

func (e *Env) printLimits(status api.TeamStatus) error {
	who := "off: anyone who may submit can stop or change any job"
	if status.OwnersOnly {
		who = "on: only a job's owner and administrators can stop or change it"
	}
	if err := e.Printf("owners-only is %s\n", who); err != nil {
		return err
	}
	rows := [][]string{
		{"OWNER", "NODES", "QUEUED", "RECENT USE", "MAX NODES", "MAX QUEUED", "MAX PRIORITY", "LIMITS"},
		append([]string{"(default)", "", "", ""}, limitCells(status.Default, "")...),
	}
	for _, o := range status.Owners {
		source := "default"
		if o.OwnLimits {
			source = "own"
		}
		row := []string{
			cmp.Or(o.Name, "(no name)"), strconv.Itoa(o.Nodes), strconv.Itoa(o.Queued),
			o.Use.Round(time.Second).String(),
		}
		rows = append(rows, append(row, limitCells(o.Limits, source)...))
	}
	return e.Table(withoutEmpty(rows, "LIMITS"))
}

func limitCells(l api.OwnerLimits, source string) []string {
	priority := "none"
	if l.Priority != nil {
		priority = strconv.Itoa(*l.Priority)
	}
	nodes, queued := cmp.Or(unlessZero(l.Nodes), "none"), cmp.Or(unlessZero(l.Queued), "none")
	return []string{nodes, queued, priority, source}
}

// teamJSON is the output of limits -o json. Its keys and their order are stable.
type teamJSON struct {
	OwnersOnly bool        `json:"owners_only"`
	Default    limitsJSON  `json:"default"`
	Owners     []ownerJSON `json:"owners"`
	Old        string      `json:"old,omitempty"`
}

type limitsJSON struct {
	Nodes    int  `json:"nodes,omitempty"`
	Queued   int  `json:"queued,omitempty"`
	Priority *int `json:"priority,omitempty"`
}

type ownerJSON struct {
	Name      string     `json:"name"`
	Nodes     int        `json:"nodes"`
	Queued    int        `json:"queued"`
	Use       float64    `json:"recent_use_s"`
	Limits    limitsJSON `json:"limits"`
	OwnLimits bool       `json:"own_limits"`
}

func newTeamJSON(status api.TeamStatus) teamJSON {
	out := teamJSON{status.OwnersOnly, limitsJSON(status.Default), []ownerJSON{}, status.Old}
	for _, o := range status.Owners {
		owner := ownerJSON{o.Name, o.Nodes, o.Queued, o.Use.Seconds(), limitsJSON(o.Limits), o.OwnLimits}
		out.Owners = append(out.Owners, owner)
	}
	return out
}
