package command

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// groupCommands sorts the commands of root into the groups that --help shows.
func groupCommands(root *cobra.Command) {
	for _, g := range []struct{ id, title, commands string }{
		{"run", "Run a scenario", "run sweep resume checkpoint prune serve"},
		{"federate", "Federate with other simulators", "rti fom"},
		{"plan", "Plan a run", "plan"},
		{"scenarios", "Write scenarios and models", "docs examples models parts edit validate check portable schema"},
		{"debug", "View and debug a run", "view step goto break continue pace inspect trace"},
		{"jobs", "Manage the jobs of a cluster",
			"submit status map watch feed pause save suspend stop results delete"},
		{"cluster", "Operate a cluster", "node certs nodes limits drain rejoin logs archives recover"},
		{"kubernetes", "Run on Kubernetes", "k8s"},
		{"other", "Other", "chaos version completion"},
	} {
		root.AddGroup(&cobra.Group{ID: g.id, Title: g.title + ":"})
		for _, c := range root.Commands() {
			if slices.Contains(strings.Fields(g.commands), c.Name()) {
				c.GroupID = g.id
			}
		}
	}
	root.SetHelpCommandGroupID("other")
}
