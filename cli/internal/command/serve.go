package command

import (
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/simnode/simnode/cli/internal/lockstep"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/usage"
)

func (e *Env) serveCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Host runs that are controlled from Python",
		Long: `Hosts runs for the Python package, which starts this command automatically: see simnode.Simulation and simnode.gym.
Requests are read from standard input and replies are written to standard output, both in binary. Anything that a
model prints goes to standard error. The command exits as soon as standard input is closed, even during a request.

Exit codes: 0 standard input was closed, 2 bad usage or a broken stream, 130 interrupted.`,
		Args: NoArguments,
	}
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, _ []string) error {
		if !e.usesProcessStdout() || term.IsTerminal(int(os.Stdin.Fd())) {
			return usage.Errorf("serve needs the standard input and output of its process for a binary stream: let the Python package start it")
		}
		in, out, err := takeStreams()
		if err != nil {
			return fmt.Errorf("taking over standard input and output: %w", err)
		}
		return interrupted(cmd.Context(), lockstep.Serve(cmd.Context(), in, out, lockstep.Config{
			Models: e.Models, Program: e.Program, Notify: e.Notify, Locate: e.Locate, Attach: e.attach, ExitCode: codeOf,
			BuiltIn: e.hasOnlyBuiltInModels(),
		}))
	})
	return cmd
}

// attach returns a job, given the values of client flags. See lockstep.Config.
func (e *Env) attach(ctx context.Context, client map[string]string, job string) (session.Run, func(), error) {
	cmd := &cobra.Command{Use: e.Program}
	f := e.clientFlags(cmd)
	for name, value := range client {
		if err := cmd.Flags().Set(name, value); err != nil {
			return nil, nil, usage.Wrap(err)
		}
	}
	if client["cluster"] == "" {
		return nil, nil, usage.Errorf("the address is empty: specify the address of a node or a view, as HOST:PORT")
	}
	c, err := f.connect(cmd)
	if err != nil {
		return nil, nil, err
	}
	if job == "" {
		if job, err = pickLive(ctx, c, nil); err != nil {
			c.Close()
			return nil, nil, err
		}
	}
	return session.Attach(c, job), func() { c.Close() }, nil
}
