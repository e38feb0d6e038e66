package command

import (
	"context"
	"errors"
	"fmt"
	"reflect"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

func (e *Env) feedCommand() *cobra.Command {
	var name, job, emit string
	var flags liveFlags
	cmd := &cobra.Command{
		Use:   "feed SOURCE[,options] --participant NAME [flags]",
		Short: "Send live data to a cluster job, or to a run with --view",
		Long: `Joins a job as a participant, and sends it the JSON or CSV lines from SOURCE as inputs, as run --feed does. SOURCE
is -, a growing file, tcp://HOST:PORT or listen://HOST:PORT. With --emit instead of SOURCE, writes the rows of a
table as lines. With --hla or --dis instead, connects the job to other simulators from this machine, as run does.

The feed leaves the job when SOURCE or the job ends. After Ctrl-C or an error, the job waits for the feed as
specified by submit --participant; run the same command again to continue.

` + clientCodes,
		Args: func(cmd *cobra.Command, args []string) error {
			if emits := map[bool]int{true: 1}[cmd.Flags().Changed("emit")]; len(args)+emits+len(flags.gateways.HLA)+len(flags.gateways.DIS) != 1 {
				return fmt.Errorf("feed takes either one source or --emit, --hla or --dis; select a job with --job: %s", cmd.UseLine())
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&name, "participant", "", "participant `NAME`, as passed to --participant when the job was started")
	cmd.Flags().StringVar(&job, "job", "", "`JOB` to join (default: your only unfinished job)")
	cmd.Flags().StringVar(&emit, "emit", "", "write the rows of a `TABLE`[=DEST][,options] instead of sending inputs")
	flags.gateways.add(cmd.Flags())
	return e.clientCommand(cmd, func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error {
		if name == "" {
			return usage.Errorf("feed needs --participant NAME, with a name that was passed to submit --participant")
		}
		flags.feeds = args
		if cmd.Flags().Changed("emit") {
			flags.emits = []string{emit}
		}
		live, err := e.openLive(&flags)
		if err != nil {
			return err
		}
		defer live.close()
		if job == "" {
			if job, err = pickLive(ctx, c, nil); err != nil {
				return err
			}
		}
		if live.takesStdout {
			e.Stdout = e.Stderr // for the counts
		}
		return e.feedJob(ctx, session.Attach(c, job), name, live.list[0], f.format.Text)
	})
}

// feedJob connects a feed, an emitter or a gateway to a job, and prints its counts.
func (e *Env) feedJob(ctx context.Context, job *session.Job, name string, line liveLine, format string) error {
	pace, stopFollowing := followPace(ctx, job)
	defer stopFollowing()
	say := e.NewProgress(true).Say
	counts, err := line.play(ctx, feed.Host{Run: job, Name: name, Pace: pace, Notify: func(text string) { say(line.label + ": " + text) }})
	switch {
	case err != nil:
		if hasCounted(counts) {
			say(line.label + ": " + counts.String())
		}
		return fmt.Errorf("%s: %w", line.label, refusalAsUsage(err))
	case format == "json":
		err = e.PrintJSON(counts)
	default:
		err = e.Printf("%s: %v\n", summary.OneLine(line.label), counts)
	}
	if c, ok := counts.(feed.Counts); ok && err == nil && c.Bad > 0 && c.Bad == c.Lines && c.Skipped == 0 {
		return usage.Errorf("%s: every line was invalid, and the job has continued without them", line.label)
	}
	return err
}

func hasCounted(counts fmt.Stringer) bool {
	return !reflect.ValueOf(counts).IsZero()
}

// refusalAsUsage makes a usage error of a request that can never succeed, such as an unknown name.
func refusalAsUsage(err error) error {
	if refused, ok := errors.AsType[*participant.Error](err); ok && refused.Invalid {
		return usage.Wrap(err)
	}
	return err
}
