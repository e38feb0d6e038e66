package gatewaycmd

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/cli/internal/gateway/hla"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// RTI returns the rti command.
func RTI(e *command.Env) *cobra.Command {
	status, insecure := "", false
	cmd := &cobra.Command{
		Use:   "rti [ADDRESS[,options]] [flags]",
		Short: "Serve HLA 4 federations, without a model",
		Long: `Acts as the RTI for any number of HLA 4 federations, until Ctrl-C. Federates connect to ADDRESS with the Federate
Protocol; the default is 127.0.0.1:15164. A non-loopback address needs TLS, with the options cert=FILE and key=FILE,
or --insecure. On loopback, other users need public=yes. To let a scenario take part, use run --hla instead.

With --status, the status command shows each federate's time, lookahead and request, and what it is waiting for.

Exit codes: 0 ended by Ctrl-C or SIGTERM, 1 failed, 2 bad usage or unusable address.`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 1 {
				return fmt.Errorf("rti takes one address; append options with commas, and write --status=HOST:PORT with the =: %s",
					cmd.UseLine())
			}
			return nil
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&insecure, "insecure", false, "allow listening on a non-loopback address without TLS")
	flags.StringVar(&status, "status", "", "serve the status command; --status=`HOST:PORT` sets the address")
	flags.Lookup("status").NoOptDefVal = "127.0.0.1"
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		if err := command.NotEmpty(flags, "status"); err != nil {
			return err
		}
		server, err := hla.OpenRTI(cmp.Or(args...), insecure)
		if err != nil {
			return usage.Errorf("rti: %w", err)
		}
		defer server.Close()
		p := e.NewProgress(true)
		p.Say("listening on " + server.Address() + " for federates, until Ctrl-C")
		if status != "" {
			v, err := session.OpenFederations(status, func() map[string][]participant.Federate { return federationsOf(server) })
			if err != nil {
				return fmt.Errorf("--status: %w", err)
			}
			defer v.Close()
			p.Say(fmt.Sprintf("to see the federates: %s status --cluster %s", e.Program, usage.Quote(v.URLFor(e.Stderr))))
		}
		return server.Serve(cmd.Context(), func(text string) { p.Say(summary.OneLine(text)) })
	})
	return cmd
}

func federationsOf(server *hla.Server) map[string][]participant.Federate {
	all := map[string][]participant.Federate{}
	for _, f := range server.Status() {
		all[f.Name] = f.Federates
	}
	return all
}

// FOM returns the fom command.
func FOM(e *command.Env) *cobra.Command {
	f := e.NewRunFlags()
	cmd := &cobra.Command{
		Use:   "fom FILE [flags]",
		Short: "Write the HLA object model of a scenario",
		Long: `Prints the FOM module with which run --hla joins a federation, as the XML of IEEE 1516.2-2025. The published kinds of
the scenario in FILE are its object classes, and the inputs and tables its interactions.

Exit codes: 0 done, 2 bad usage or scenario.`,
		Args:              command.OneFile,
		ValidArgsFunction: command.ScenarioFiles,
		RunE: e.WrapRun(func(cmd *cobra.Command, args []string) error {
			f.File = e.Locate(args[0])
			plan, err := session.LoadOutline(cmd.Context(), f.Options)
			if err != nil {
				return err
			}
			e.Warn(warning.Unaccepted(plan.Warnings, plan.AcceptWarnings))
			_, err = e.Stdout.Write(hla.FOM(participant.Describe(plan.Program)).XML())
			return err
		}),
	}
	cmd.Flags().StringArrayVar(&f.Set, "set", nil, "override a scenario value with `path=value` (repeatable)")
	return cmd
}
