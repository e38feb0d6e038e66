//go:build nok8s

package cli

import (
	"github.com/spf13/cobra"

	"github.com/simnode/simnode/usage"
)

// k8sCommand returns a command that refuses any arguments and flags with the reason.
func (e *env) k8sCommand() *cobra.Command {
	return &cobra.Command{
		Use:                "k8s COMMAND",
		Short:              "Run scenarios on Kubernetes (left out by the build tag nok8s)",
		DisableFlagParsing: true,
		RunE: func(*cobra.Command, []string) error {
			return usage.Errorf("the k8s commands were left out of this program by the build tag nok8s: rebuild it without that tag")
		},
	}
}

func k8sCode(error) int { return Failed }
