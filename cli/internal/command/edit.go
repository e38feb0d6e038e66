package command

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/session"
)

func (e *Env) editCommand() *cobra.Command {
	var address string
	cmd := &cobra.Command{
		Use:   "edit FILE [flags]",
		Short: "Draw a scenario on a map in the browser",
		Long: `Serves the editor of the scenario in FILE until Ctrl-C. Each edit is saved at once, and a change by another
program shows in the page. FILE need not exist yet. No other file is written, also not by runs from the page.

Exit codes: 0 done, 2 bad usage.`,
		Args:              OneFile,
		ValidArgsFunction: ScenarioFiles,
	}
	cmd.Flags().StringVar(&address, "listen", "", "address `HOST:PORT` of the editor (default "+defaultCluster()+", or a free port if that is taken)")
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		if err := NotEmpty(cmd.Flags(), "listen"); err != nil {
			return err
		}
		v, err := session.OpenEditor(address, e.Locate(args[0]), e.Models)
		if err != nil {
			return err
		}
		defer v.Close()
		v.Program = e.Program
		page, token, _ := strings.Cut(v.URL(), "#")
		url := strings.TrimSuffix(page+"#edit&"+token, "&")
		if fmt.Fprintf(e.Stderr, "editor: %s\nit stays open until Ctrl-C\n", url); token != "" {
			fmt.Fprintln(e.Stderr, "the connection is not encrypted, and whoever has this address can change the file, and make it read your other files")
		}
		if e.onTerminal() {
			openBrowser(url)
		}
		<-cmd.Context().Done()
		return nil
	})
	return cmd
}
