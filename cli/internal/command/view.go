package command

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/session"
)

// defaultViewIdle is how long the view of a finished run stays open while unused, if there is no
// terminal on which to press Ctrl-C.
const defaultViewIdle = 10 * time.Second

func (e *Env) viewCommand() *cobra.Command {
	s := session.Stored{Models: e.Models}
	address := ""
	quiet := false
	cmd := &cobra.Command{
		Use:   "view DIR... [flags]",
		Short: "View finished or stopped runs in the browser",
		Long: `Serves the live view of finished or stopped runs until Ctrl-C, with a job for each DIR. Commands such as goto and
inspect work on them too. Nothing in DIR is changed, except that the checkpoints of a killed run are repaired.

DIR is a run directory (run --data) or an output directory (run --out). If the latter was written by run --tracks
play, it is played directly from its tracks.play, and needs neither the scenario nor the model. Otherwise, or with
--replay, its as-run.yaml is run again first, and must end with the same digest.

Exit codes: 0 done, 2 bad usage or unusable directory, 130 interrupted before the view was ready.`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 || slices.Contains(args, "") {
				return fmt.Errorf("view needs a run directory or an output directory: %s", cmd.UseLine())
			}
			return nil
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&address, "listen", "", "address `HOST:PORT` of the view (default "+defaultCluster()+", or a free port if that is taken)")
	flags.StringVar(&s.File, "scenario", "",
		"scenario `FILE` of an output directory (default: its as-run.yaml, or else the file named in its summary)")
	flags.StringArrayVar(&s.Set, "set", nil,
		"`path=value` override that the original run used, if its output directory does not record it (repeatable)")
	flags.BoolVar(&s.Replay, "replay", false, "simulate a recorded run again, to make its events, states and breakpoints available")
	flags.BoolVar(&quiet, "no-progress", false, "do not show progress")
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		if err := NotEmpty(flags, "listen", "scenario"); err != nil {
			return err
		}
		p := e.NewProgress(quiet)
		defer p.close()
		v, closeView, err := e.openView(address, p.Say)
		if err != nil {
			return err
		}
		defer closeView()
		s.Dirs = args
		s.Notify = p.Say
		s.Progress = func(now session.Progress) { p.update("", now) }
		if err := v.Show(cmd.Context(), s); err != nil {
			return err
		}
		p.Say("the view stays open until Ctrl-C")
		<-cmd.Context().Done()
		return nil
	})
	return cmd
}

func (e *Env) editCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "edit FILE [flags]",
		Short: "Draw a scenario on a map in the browser",
		Long: `Serves the editor of the scenario in FILE until Ctrl-C. Each edit is saved immediately, and changes made by other
programs appear in the page. FILE need not exist yet. No other file is written, even by runs started from the page.`,
		Args:              OneFile,
		ValidArgsFunction: ScenarioFiles,
	}
	address := cmd.Flags().String("listen", "", "address `HOST:PORT` of the editor (default "+defaultCluster()+", or a free port if that is taken)")
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		if err := NotEmpty(cmd.Flags(), "listen"); err != nil {
			return err
		}
		v, err := session.OpenEditor(*address, e.Locate(args[0]), e.Models)
		if err != nil {
			return err
		}
		defer v.Close()
		v.Program = e.Program
		if e.extras.Manual != nil {
			manual, err := e.manual()
			if err != nil {
				return err
			}
			v.SetManual(manual)
		}
		url := strings.Replace(v.URLFor(e.Stderr), "#", "#edit&", 1)
		if !isLocal(v) {
			fmt.Fprintln(e.Stderr,
				"the connection is not encrypted, and anyone with this address can change the file and make it read your other files")
		}
		fmt.Fprintf(e.Stderr, "editor: %s\nit stays open until Ctrl-C\n", url)
		if e.onTerminal() {
			defer openPrivately(url)()
		}
		<-cmd.Context().Done()
		return nil
	})
	return cmd
}

// addView adds the flags for a live view.
func (f *RunFlags) addView(flags *pflag.FlagSet) {
	flags.StringVar(&f.view, "view", "", "serve a live view for the browser and for commands such as step; --view=`HOST:PORT` chooses its address")
	flags.Lookup("view").NoOptDefVal = "127.0.0.1"
	flags.BoolVar(&f.Paused, "paused", false, "start paused, before the first event; needs --view")
}

// openView opens a view, which prints its address as soon as it has something to show. The caller
// calls closeView.
func (e *Env) openView(address string, say func(string)) (v *session.View, closeView func(), err error) {
	removePage := func() {}
	v, err = session.OpenView(address, func(v *session.View) {
		url := v.URLFor(e.Stderr)
		say("view: " + url)
		switch {
		case !isLocal(v):
			say("the connection is not encrypted, and anyone with this address can control the run; for commands, " +
				"pass the full address to --cluster")
		case !secret.HasToken():
			say(fmt.Sprintf("%s, so commands such as %s step need the full address in --cluster", secret.NoToken, e.Program))
		case v.Address != defaultCluster():
			say(fmt.Sprintf("commands such as %s step need --cluster %s", e.Program, v.Address))
		}
		if e.onTerminal() {
			removePage = openPrivately(url)
		}
	})
	if err != nil {
		return nil, nil, err
	}
	v.Program = e.Program
	return v, func() {
		v.Close()
		removePage()
	}, nil
}

// isLocal reports whether only this machine can reach a view.
func isLocal(v *session.View) bool {
	at, err := netip.ParseAddrPort(v.Address)
	return err == nil && at.Addr().IsLoopback()
}

// linger keeps the view of a finished run open: until Ctrl-C on a terminal, and otherwise until it
// is idle.
func (e *Env) linger(ctx context.Context, v *session.View, say func(string)) {
	switch viewIdle := cmp.Or(e.hooks.viewIdle, defaultViewIdle); {
	case ctx.Err() != nil:
	case e.onTerminal():
		say("the run has ended; its view stays open until Ctrl-C")
		<-ctx.Done()
	case v.Idle() < viewIdle || v.Revisited(ctx):
		say(fmt.Sprintf("the run has ended; its view stays open until it has been idle for %v", viewIdle))
		awaitDisuse(ctx, v, viewIdle, say)
	default:
		say("the run has ended, and its view is closing because nobody is using it; to keep it, open it in a " +
			"browser before the run ends, for which --paused leaves time")
	}
}

// awaitDisuse waits until a view is at the end of its run and has not been used for limit.
func awaitDisuse(ctx context.Context, v *session.View, limit time.Duration, say func(string)) {
	for told := false; ctx.Err() == nil; {
		revisited := v.Revisited(ctx)
		left := limit - v.Idle()
		if left <= 0 {
			if !revisited {
				return
			}
			if !told {
				say("the view has been rewound, so it stays open until Ctrl-C, or until it reaches the end again")
			}
			left, told = limit, true
		}
		_ = wait.Sleep(ctx, left) // the loop ends with ctx
	}
}
