package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// The commands in this file steer the live view of a cluster job or of a run with --view.

const (
	// viewTimeout is how long a command waits for a view that cannot answer yet, for instance
	// during its job's setup or recovery.
	viewTimeout = 30 * time.Second
	// viewPoll is the longest interval between two polls of a view.
	viewPoll = 100 * time.Millisecond
)

// viewHelp is appended to the help of the commands that use a view.
const viewHelp = `

It works on a cluster job, on run --view and on view. JOB defaults to the only unfinished job, or to the last job if
all have finished.

Exit codes: 0 done, 1 the request was refused or the run failed, 2 bad usage or token, 3 cluster unreachable, 130 interrupted.`

func (e *Env) steeringCommands() []*cobra.Command {
	return []*cobra.Command{e.stepCommand(), e.gotoCommand(), e.breakCommand(), e.continueCommand(), e.paceCommand(), e.inspectCommand(), e.traceCommand()}
}

// jobView is a command's client for the view of a job.
type jobView struct {
	*Env
	client *api.Client
	job    string
	flags  *clientFlags
}

// onView completes a command that takes an optional job and at most one other argument. what is
// that argument's name in the help. The argument is required unless the name is in brackets.
func (e *Env) onView(cmd *cobra.Command, what string, run func(ctx context.Context, v *jobView, arg string) error) *cobra.Command {
	cmd.Use = strings.Join(strings.Fields(cmd.Use+" "+what+" [JOB] [flags]"), " ")
	cmd.Long += viewHelp
	cmd.ValidArgsFunction = cobra.NoFileCompletions
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		_, _, err := splitJob(cmd, what, args)
		return err
	}
	return e.clientCommand(cmd, func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error {
		arg, jobs, _ := splitJob(cmd, what, args)
		job, err := pickAny(ctx, c, jobs)
		if err != nil {
			return err
		}
		if _, all, _ := c.Status(ctx, ""); len(jobs) == 0 && len(all) > 1 && f.format.Text != "json" {
			e.Notify(fmt.Sprintf("using %s; to choose another job listed by status, add its ID", job))
		}
		return run(ctx, &jobView{e, c, job, f}, arg)
	})
}

// splitJob separates the job ID, if any, from the other argument.
func splitJob(cmd *cobra.Command, what string, args []string) (arg string, job []string, _ error) {
	if i := slices.IndexFunc(args, control.IsJobID); i >= 0 {
		job, args = []string{args[i]}, slices.Concat(args[:i], args[i+1:])
	}
	switch {
	case len(args) > 0 && what == "":
		return "", nil, fmt.Errorf("%s takes only a job ID such as job-1, got %q: %s", cmd.Name(), args[0], cmd.UseLine())
	case len(args) > 1:
		return "", nil, fmt.Errorf("%s got extra argument %q; quote an argument that has spaces: %s", cmd.Name(), args[1], cmd.UseLine())
	case len(args) == 1 && args[0] == "":
		return "", nil, fmt.Errorf("the argument is empty: %s", cmd.UseLine())
	case len(args) == 0 && what != "" && what[0] != '[':
		return "", nil, fmt.Errorf("%s needs the argument %s: %s", cmd.Name(), what, cmd.UseLine())
	}
	return cmp.Or(args...), job, nil
}

// askView makes a read-only call to the view, and retries while the view is unavailable.
func askView[A any](ctx context.Context, v *jobView, name string, query url.Values) (*A, error) {
	for begun := time.Now(); ; {
		answer, err := api.ViewAnswer[A](v.client.View(ctx, v.job, view.Call{Name: name, Query: query.Encode()}))
		if e, ok := errors.AsType[*api.Error](err); !ok || e.Kind != api.Unavailable || time.Since(begun) > viewTimeout {
			return answer, err
		}
		if err := wait.Sleep(ctx, viewPoll); err != nil {
			return nil, err
		}
	}
}

// sendCommand waits until the view is available and then sends a command. It never sends the
// command twice.
func (v *jobView) sendCommand(ctx context.Context, c view.Command) (*view.State, error) {
	if _, err := askView[view.State](ctx, v, "state", nil); err != nil {
		return nil, err
	}
	return v.client.Control(ctx, v.job, c)
}

// steerReplay sends a command to the view of a finished job, if that view shows a replay. It
// reports whether the command was accepted.
func steerReplay(ctx context.Context, c *api.Client, args []string, command view.Command) (job string, done bool) {
	ctx, cancel := context.WithTimeout(ctx, viewTimeout)
	defer cancel()
	job, err := pickAny(ctx, c, args)
	if err != nil {
		return "", false
	}
	if j, _ := session.Attach(c, job).Status(ctx); !j.Phase.Ended() {
		return "", false
	}
	if s, err := api.ViewAnswer[view.State](c.View(ctx, job, view.Call{Name: "state"})); err != nil || !s.Replay {
		return "", false
	}
	_, err = c.Control(ctx, job, command)
	return job, err == nil
}

// move sends a command, waits until the view stops moving, and prints its position.
func (v *jobView) move(ctx context.Context, c view.Command) error {
	s, err := v.sendCommand(ctx, c)
	if err != nil {
		return err
	}
	if j, _ := session.Attach(v.client, v.job).Status(ctx); j.Phase == control.Suspended {
		v.Notify(fmt.Sprintf("%s is suspended, so this moves only a replay of it; %s resume %[1]s continues the job", v.job, v.Program))
	}
	p := v.NewProgress(false)
	for pause := time.Millisecond; err == nil && (s.Phase == view.Moving || (s.Phase == view.Running && c.Action == "continue")); pause = min(2*pause, viewPoll) {
		if p.bar {
			p.showLine(stateText(s))
		}
		if err = wait.Sleep(ctx, pause); err == nil {
			s, err = askView[view.State](ctx, v, "state", nil)
		}
	}
	p.close()
	if err != nil {
		if ctx.Err() != nil {
			p.Say(v.job + " continues; this command has only stopped waiting for it")
		}
		return err
	}
	return cmp.Or(v.print(s, stateLines(s)), moveError(s))
}

// moveError returns the error of a move, or nil. A move to a time before a run's failure succeeds.
func moveError(s *view.State) error {
	why := s.Problem
	if why == "" && (s.Phase == view.Ended || s.Now.Seconds >= s.Reached.Seconds) {
		why = s.Failure
	}
	if why == "" {
		return nil
	}
	return errors.New(summary.OneLine(why))
}

// print prints answer as JSON if that is the output format, and otherwise prints lines.
func (v *jobView) print(answer any, lines []string) error {
	if v.flags.format.Text == "json" {
		return v.PrintJSON(answer)
	}
	for _, line := range lines {
		if _, err := fmt.Fprintln(v.Stdout, summary.OneLine(line)); err != nil {
			return err
		}
	}
	return nil
}

func (e *Env) stepCommand() *cobra.Command {
	steps, back := Count{Most: 1_000_000_000}, false
	cmd := &cobra.Command{
		Use:   "step",
		Short: "Move a run forwards or backwards by an event, a lookahead or a duration",
		Long: `Pauses the run and moves it by BY, which is event (the default), lookahead or a duration such as 10s. It ignores
breakpoints. Ctrl-C only stops waiting.`,
	}
	cmd.Flags().Var(&steps, "count", "number of steps (default 1)")
	cmd.Flags().BoolVar(&back, "back", false, "step backwards")
	entity := cmd.Flags().String("entity", "", "count only the events of the entity with this name or `ID`")
	return e.onView(cmd, "[BY]", func(ctx context.Context, v *jobView, by string) error {
		if n, err := strconv.Atoi(by); err == nil && n > 0 {
			return usage.Errorf("%[1]d has no unit: use --count %[1]d for that many events, or a duration such as %[1]ds", n)
		}
		if strings.HasPrefix(by, "back") {
			return usage.Errorf("cannot step by %q: use --back to step backwards", by)
		}
		c := view.Command{Action: "step", By: by, Count: max(steps.N, 1)}
		if back {
			c.Count = -c.Count
		}
		if cmd.Flags().Changed("entity") {
			var err error
			if c.Entity, err = v.findEntity(ctx, *entity); err != nil {
				return err
			}
		}
		return v.move(ctx, c)
	})
}

func (e *Env) gotoCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "goto",
		Short: "Move a run to a time, forwards or backwards",
		Long: `Moves the run to TIME as fast as possible and pauses there, before the events at that time. TIME can be, for
example, 90s, 1h30m, 14:00, start or end. It ignores breakpoints. Ctrl-C only stops waiting.`,
	}
	return e.onView(cmd, "TIME", func(ctx context.Context, v *jobView, to string) error {
		return v.move(ctx, view.Command{Action: "goto", To: to})
	})
}

func (e *Env) continueCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "continue",
		Short: "Continue a run and wait for a breakpoint or the end",
		Long:  `Continues the run at its pace, waits until it pauses or ends, and reports where and why. Ctrl-C only stops waiting.`,
	}
	return e.onView(cmd, "", func(ctx context.Context, v *jobView, _ string) error {
		return v.move(ctx, view.Command{Action: "continue"})
	})
}

func (e *Env) paceCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "pace",
		Short: "Change the pace of a run",
		Long: `Limits a run, or its replay, to X simulated seconds per second: 1 is real time, none is unlimited. A paused run
stays paused. The results change only if the model may stretch its periods, and the run falls behind.`,
	}
	return e.onView(cmd, "X", func(ctx context.Context, v *jobView, text string) error {
		pace, err := strconv.ParseFloat(text, 64)
		if text != "none" && (err != nil || pace == 0 || lbts.CheckPace(pace) != nil) {
			return usage.Errorf("pace %q: expected a number greater than 0, or none", text)
		}
		if err := v.client.SetPace(ctx, v.job, pace); err != nil {
			if _, done := steerReplay(ctx, v.client, []string{v.job}, view.Command{Action: "pace", Pace: pace}); !done {
				return err
			}
		}
		return v.printRequested(v.flags, v.job, "pace", fmt.Sprintf("%s: pace %s requested", summary.OneLine(v.job), text))
	})
}

func (e *Env) breakCommand() *cobra.Command {
	var b view.Breakpoint
	var entity, remove string
	cmd := &cobra.Command{
		Use:   "break",
		Short: "Add, list or delete breakpoints",
		Long: `Adds a breakpoint and lists all breakpoints. A breakpoint pauses the run at a TIME, or else after an event that
matches all of CONDITION, --entity, --kind, --event and --log. A CONDITION such as 'airborne > 500' compares a
series or an attribute with a number, and matches at the instant when it becomes true, also between events. With no
arguments or flags, the command only lists the breakpoints.`,
	}
	flags := cmd.Flags()
	flags.StringVar(&entity, "entity", "", "match the events of the entity with this name or `ID`")
	flags.StringVar(&b.Kind, "kind", "", "match the events of entities of this `KIND`")
	flags.StringVar(&b.Event, "event", "", "match events with this `NAME`")
	flags.StringVar(&b.Log, "log", "", "match events that log a line with this `TEXT`")
	flags.StringVar(&remove, "delete", "", "delete breakpoint `N`, or all")
	return e.onView(cmd, "[TIME|CONDITION]", func(ctx context.Context, v *jobView, at string) error {
		c, err := v.parseBreakArgs(ctx, b, at, entity, remove)
		if err = cmp.Or(NotEmpty(flags, "entity", "kind", "event", "log", "delete"), err); err != nil {
			return err
		}
		var s *view.State
		if c.Action == "" {
			s, err = askView[view.State](ctx, v, "state", nil)
		} else {
			s, err = v.sendCommand(ctx, c)
		}
		if err != nil {
			return err
		}
		return v.print(s, breakpointLines(s.Breakpoints))
	})
}

// parseBreakArgs converts the arguments of break into a command. Its Action is empty if the
// breakpoints are only to be listed.
func (v *jobView) parseBreakArgs(ctx context.Context, b view.Breakpoint, at, entity, remove string) (c view.Command, err error) {
	if strings.ContainsAny(at, "<>=!") {
		b.When = at
	} else {
		b.Time = at
	}
	if entity != "" {
		if b.Entity, err = v.findEntity(ctx, entity); err != nil {
			return c, err
		}
	}
	switch adds := b != (view.Breakpoint{}); {
	case adds && remove != "":
		return c, usage.Errorf("--delete cannot be combined with a new breakpoint: use two commands")
	case adds:
		return view.Command{Action: "break", Breakpoint: &b}, nil
	case remove == "":
		return c, nil
	case remove != "all":
		if c.ID, err = strconv.Atoi(remove); err != nil || c.ID < 1 {
			return c, usage.Errorf("--delete %q: expected the number of a breakpoint, or all", remove)
		}
	}
	c.Action = "unbreak"
	return c, nil
}

// stateText formats a view's state, as in "paused at 1h" or "moving to 2h, at 1h5m".
func stateText(s *view.State) string {
	text := fmt.Sprintf("%s at %s", s.Phase, s.Now.Text)
	if s.Target != nil {
		text = fmt.Sprintf("%s to %s, at %s", s.Phase, s.Target.Text, s.Now.Text)
	}
	if s.Done > 0 {
		text += fmt.Sprintf(", after %s of its events", summary.Group(s.Done))
	}
	if s.Live && s.Reached.Seconds > s.Now.Seconds {
		text += "; the run itself has reached " + s.Reached.Text
	}
	return text
}

func stateLines(s *view.State) []string {
	lines := []string{stateText(s)}
	for _, b := range s.Breakpoints {
		if b.ID == s.Hit {
			lines = append(lines, fmt.Sprintf("hit breakpoint %d: %s", b.ID, b.Text))
		}
	}
	if e := s.Crossed; e != nil {
		lines = append(lines, fmt.Sprintf("the condition has become true for %s, between its events", e.WithID()))
	}
	if e := s.Last; e != nil {
		lines = append(lines, view.Brief{ID: e.Entity, Kind: e.Kind, Name: e.Name}.WithID()+" handled "+eventText(*e))
	}
	return lines
}

func breakpointLines(list []view.Breakpoint) (lines []string) {
	for _, b := range list {
		lines = append(lines, fmt.Sprintf("breakpoint %d: %s", b.ID, b.Text))
	}
	if len(lines) == 0 {
		return []string{"no breakpoints"}
	}
	return lines
}
