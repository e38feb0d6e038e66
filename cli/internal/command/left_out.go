package command

import (
	"github.com/spf13/cobra"

	"github.com/simnode/simnode/usage"
)

const (
	// ByLight says why a program with the light entry point lacks a command or a flag.
	ByLight = "by light.Main"
	// UseFull tells the user how to get what such a program lacks.
	UseFull = `in its main.go, import "github.com/simnode/simnode/cli" and call cli.Main instead`
)

// LeftOut returns a stand-in for a command that the program lacks. Whatever its arguments and
// flags, the stand-in fails with an error that states the reason and the remedy.
func LeftOut(name, reason, remedy string) *cobra.Command {
	err := leftOut("the command "+name, reason, remedy)
	return &cobra.Command{
		Use: name, Short: "(left out " + reason + ")", Long: err.Error(), DisableFlagParsing: true,
		RunE: func(*cobra.Command, []string) error { return err },
	}
}

func leftOut(what, reason, remedy string) error {
	return usage.Errorf("%s was left out of this program %s: %s", what, reason, remedy)
}

// lackingFlags returns the names of the flags of cmd that the program lacks.
func (x Extras) lackingFlags(cmd *cobra.Command) []string {
	if x.OpenGateways != nil || cmd.Flags().Lookup("hla") == nil {
		return nil
	}
	return []string{"hla", "dis", "insecure"}
}

// checkGateways refuses the flags of gateways that the program lacks.
func (x Extras) checkGateways(cmd *cobra.Command) error {
	if name := FirstGiven(cmd.Flags(), x.lackingFlags(cmd)...); name != "" {
		return leftOut("--"+name, ByLight, UseFull)
	}
	return nil
}
