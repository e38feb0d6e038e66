package command

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/label"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/summary"
)

func (e *Env) nodesCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "nodes [flags]",
		Short: "List the nodes of a cluster",
		Long: `Lists the nodes of a cluster with their state, the job that has each and its owner, role, voting status and
addresses.

` + clientCodes,
		Args: NoArguments,
	}
	return e.clientCommand(cmd, func(ctx context.Context, c *api.Client, f *clientFlags, _ []string) error {
		nodes, err := c.Nodes(ctx)
		if err != nil {
			return err
		}
		if f.format.Text == "json" {
			return e.PrintJSON(map[string]any{"nodes": nodesJSON(nodes)})
		}
		e.warnOfSuspects(nodes)
		rows := [][]string{{"NODE", "STATE", "ROLE", "VOTE", "WORKERS", "ADDRESS", "API", "HEARD", "VERSION", "JOB", "OWNER", "LABELS", "PROBLEM"}}
		for _, n := range nodes {
			vote := ""
			switch {
			case n.Leader:
				vote = "leader"
			case n.Voter:
				vote = "voter"
			}
			workers := strconv.Itoa(n.Workers)
			if n.Role == "" { // only the node's name is known
				workers = ""
			}
			rows = append(rows, []string{
				n.Name, n.State, string(n.Role), vote, workers, n.Address, n.API,
				Stamp(n.Heard), n.Version, n.Job, n.Owner, n.Labels, n.Problem,
			})
		}
		return e.Table(withoutEmpty(rows, "JOB", "OWNER", "LABELS", "PROBLEM"))
	})
}

// warnOfSuspects names the nodes that do not respond, which a long table would hide.
func (e *Env) warnOfSuspects(nodes []api.NodeStatus) {
	var names []string
	for _, n := range nodes {
		if n.State == api.Suspect {
			names = append(names, summary.OneLine(n.Name))
		}
	}
	if len(names) > 0 {
		fmt.Fprintf(e.Stderr, "%s: not responding: %s\n", e.Program, strings.Join(names, ", "))
	}
}

// nodeJSON is a node in the output of nodes -o json. Its keys and their order are stable.
type nodeJSON struct {
	Name    string       `json:"name"`
	State   string       `json:"state"`
	Role    control.Role `json:"role"`
	Voter   bool         `json:"voter"`
	Leader  bool         `json:"leader"`
	Workers int          `json:"workers"`
	Address string       `json:"address"`
	API     string       `json:"api"`
	Heard   string       `json:"heard"`
	Version string       `json:"version"`
	Labels  []string     `json:"labels,omitempty"`
	Problem string       `json:"problem,omitempty"`
	Job     string       `json:"job,omitempty"`
	Owner   string       `json:"owner,omitempty"`
}

func nodesJSON(nodes []api.NodeStatus) []nodeJSON {
	out := []nodeJSON{}
	for _, n := range nodes {
		out = append(out, nodeJSON{
			n.Name, n.State, n.Role, n.Voter, n.Leader, n.Workers, n.Address, n.API,
			Stamp(n.Heard), n.Version, label.Split(n.Labels), n.Problem, n.Job, n.Owner,
		})
	}
	return out
}
