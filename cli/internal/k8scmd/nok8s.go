//go:build nok8s

package k8scmd

import (
	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/command"
)

// Command stands in for the k8s commands.
func Command(*command.Env) *cobra.Command {
	return command.LeftOut("k8s", "by the build tag nok8s", "rebuild it without that tag")
}
