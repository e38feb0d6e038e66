package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/pflag"
	"golang.org/x/term"

	"github.com/simnode/simnode/cli/internal/feed"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/usage"
)

// liveFlags holds the values of --feed and --emit, and of the flags for other simulators.
type liveFlags struct {
	feeds, emits []string
	gateways     GatewayFlags
}

func (l *liveFlags) add(flags *pflag.FlagSet) {
	flags.StringArrayVar(&l.feeds, "feed", nil,
		"read inputs as JSON or CSV lines from `SOURCE`[,options]: -, a growing file, "+
			"tcp://HOST:PORT or listen://HOST:PORT (repeatable)")
	flags.StringArrayVar(&l.emits, "emit", nil,
		"write the rows of a `TABLE`[=DEST][,options] as lines during the run: to standard output, a file or a socket (repeatable)")
	l.gateways.add(flags)
}

// arguments returns the flags as a command line has them.
func (l *liveFlags) arguments() (text string) {
	for _, spec := range l.feeds {
		text += " --feed " + usage.Quote(spec)
	}
	for _, spec := range l.emits {
		text += " --emit " + usage.Quote(spec)
	}
	return text + l.gateways.arguments()
}

// liveLine is a feed, an emitter or a gateway that is open.
type liveLine struct {
	// name is the name of the line's participant. label stands before the line's messages.
	name, label string
	check       func(feed.Planned) error
	play        func(context.Context, feed.Host) (fmt.Stringer, error)
	close       func()
}

// LiveLines are the feeds, emitters and gateways of a command.
type LiveLines struct {
	list []liveLine
	// takesStdout is set if rows go to standard output.
	takesStdout bool
	// reads lists the files that the feeds read.
	reads []string
}

// check refuses a run that does not suit a line. It is called before the run touches any file.
func (l *LiveLines) check(p *session.Plan, f *RunFlags) error {
	if len(l.list) == 0 {
		return nil
	}
	run := feed.Planned{Description: participant.Describe(p.Program), MayResume: f.File == "" || f.Resume, Reads: p.Reads}
	for _, line := range l.list {
		if f.Data != "" {
			run.State = saved.FeedFile(f.Data, line.name)
		}
		if err := line.check(run); err != nil {
			return usage.Errorf("%s: %w", line.label, err)
		}
	}
	return nil
}

func (l *LiveLines) close() {
	for _, line := range l.list {
		line.close()
	}
}

// openLive opens the sources and destinations of the flags.
func (e *Env) openLive(f *liveFlags) (_ *LiveLines, err error) {
	feeds, emits := make([]*feed.Spec, len(f.feeds)), make([]*feed.EmitSpec, len(f.emits))
	for i, text := range f.feeds {
		if feeds[i], err = feed.ParseSpec(text); err != nil {
			return nil, usage.Errorf("feed %s: %w", firstPart(text), err)
		}
	}
	for i, text := range f.emits {
		if emits[i], err = feed.ParseEmitSpec(text); err != nil {
			return nil, usage.Errorf("emit %s: %w", firstPart(text), err)
		}
	}
	if err := feed.CheckTogether(feeds, emits); err != nil {
		return nil, usage.Wrap(err)
	}
	l := &LiveLines{takesStdout: slices.ContainsFunc(emits, (*feed.EmitSpec).IsStandard)}
	for _, spec := range feeds {
		if path := spec.File(); path != "" {
			l.reads = append(l.reads, path)
		}
	}
	if e.extras.OpenGateways != nil {
		err = e.extras.OpenGateways(&f.gateways, l)
	}
	if err == nil {
		err = OpenLines(l, "feed", f.feeds, func(i int) (*feed.Feed, error) { return feed.Open(feeds[i], os.Stdin) })
	}
	if err == nil {
		err = OpenLines(l, "emit", f.emits, func(i int) (*feed.Emitter, error) { return feed.OpenEmitter(emits[i], e.rowOutput()) })
	}
	if err != nil {
		l.close()
		return nil, err
	}
	return l, nil
}

// OpenLines adds a line to l for each value of a flag. open gets the index of the value.
func OpenLines[C fmt.Stringer, P player[C]](l *LiveLines, flag string, values []string, open func(int) (P, error)) error {
	for i, value := range values {
		label := flag + " " + firstPart(value)
		p, err := open(i)
		if err != nil {
			return fmt.Errorf("%s: %w", label, err)
		}
		play := func(ctx context.Context, h feed.Host) (fmt.Stringer, error) { return p.Play(ctx, h) }
		l.list = append(l.list, liveLine{fmt.Sprintf("%s.%d", flag, i+1), label, p.Check, play, p.Close})
	}
	return nil
}

// player is a feed, an emitter or a gateway whose counts have the type C.
type player[C any] interface {
	Check(feed.Planned) error
	Play(context.Context, feed.Host) (C, error)
	Close()
}

func firstPart(spec string) string {
	first, _, _ := strings.Cut(spec, ",")
	return first
}

// rowOutput is standard output for rows. It reports a reader that has gone, and shows a terminal no
// control characters.
type rowOutput struct {
	out      io.Writer
	unread   context.Context
	terminal bool
}

func (c *Console) rowOutput() io.Writer {
	return rowOutput{c.Stdout, c.Unread, c.stdoutFile != nil && term.IsTerminal(int(c.stdoutFile.Fd()))}
}

func (o rowOutput) Write(p []byte) (int, error) {
	lines := p
	if o.terminal {
		lines = []byte(summary.Printable(string(p)))
	}
	if _, err := o.out.Write(lines); err != nil {
		return 0, err
	}
	if o.unread.Err() != nil {
		return 0, io.ErrClosedPipe
	}
	return len(p), nil
}

// openLiveFor opens the feeds and emitters of a local run, and makes them its participants.
func (e *Env) openLiveFor(f *RunFlags) (*LiveLines, error) {
	l, err := e.openLive(&f.live)
	if err != nil {
		return nil, err
	}
	for _, line := range l.list {
		f.Participants = append(f.Participants, participant.Terms{Name: line.name})
	}
	if err := checkDirLacksNoLine(&f.Options); err != nil {
		l.close()
		return nil, err
	}
	f.Internal.Reads = l.reads
	hasJournal := saved.HoldsRun(f.Data)
	f.Accept = func(p *session.Plan) error {
		if !hasJournal { // An archive has none, so a run that is restored waits for all its participants.
			terms := p.Spec.Participants
			if err := checkNoLineMissing(terms, gate.New(terms, 0, nil), f.Participants); err != nil {
				return usage.Wrap(err)
			}
		}
		return cmp.Or(f.live.gateways.accept(p), l.check(p, f))
	}
	if l.takesStdout {
		e.Stdout = e.Stderr // for the summary
	}
	return l, nil
}

// checkDirLacksNoLine applies checkNoLineMissing to a run that resumes from its run directory.
func checkDirLacksNoLine(o *session.Options) error {
	if (o.File != "" && !o.Resume) || o.Data == "" {
		return nil
	}
	d, err := saved.Open(o.Data, false)
	if err != nil {
		return nil // the run reports it, or starts anew
	}
	defer d.Close()
	if d.Finished() {
		return nil
	}
	state, _ := d.Gate(saved.Point{}) // the run reports a damaged journal
	if err := checkNoLineMissing(d.Settings.Participants, state, o.Participants); err != nil {
		return d.Errorf("%v", err)
	}
	return nil
}

// checkNoLineMissing refuses a run that would wait for ever for a feed, an emitter or a gateway.
// That is the case if a participant in all is not gone, and the command line does not name it.
func checkNoLineMissing(all []participant.Terms, state *gate.State, named []participant.Terms) error {
	for _, terms := range all {
		flag, number, _ := strings.Cut(terms.Name, ".")
		isGateway := flag == "hla" || flag == "dis"
		isLive := (flag == "feed" || flag == "emit" || isGateway) && number != "" && terms.Silence == 0
		given := slices.ContainsFunc(named, func(t participant.Terms) bool { return t.Name == terms.Name })
		if p := state.Find(terms.Name); isLive && !given && p != nil && p.Gone == "" {
			if isGateway {
				return fmt.Errorf("the run would wait for its --%s: repeat that flag, or continue without it with --participant %s,silence=1ms,lost=release", flag, terms.Name)
			}
			without := map[string]string{"feed": "--feed ", "emit": "--emit TABLE="}[flag] + os.DevNull
			return fmt.Errorf("the run would wait for its --%s number %s: repeat each --feed and --emit in the original order, "+
				"or end this one with %s", flag, number, without)
		}
	}
	return nil
}

// start lets the feeds and emitters take part in a run on this machine. A line that fails stops
// the run with fail. wait waits for the run and the lines, and reports the counts of the lines.
func (l *LiveLines) start(
	ctx context.Context, run session.Run, f *RunFlags, fail context.CancelCauseFunc,
) (wait func() (*summary.Summary, error)) {
	if len(l.list) == 0 {
		return func() (*summary.Summary, error) { return run.Wait(context.WithoutCancel(ctx)) }
	}
	// The lines go on during a stop, until the run has ended.
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	pace, stopFollowing := followPace(ctx, run)
	counts, errs := make([]string, len(l.list)), make([]error, len(l.list))
	var group sync.WaitGroup
	for i, line := range l.list {
		h := feed.Host{Run: run.(participant.Run), Name: line.name, Pace: pace, Notify: func(text string) { f.Notify(line.label + ": " + text) }}
		if f.Data != "" {
			h.State = saved.FeedFile(f.Data, line.name)
			h.OtherStates = map[string]string{}
			for _, other := range l.list {
				if other.name != line.name && strings.HasPrefix(other.name, "feed.") {
					h.OtherStates[other.name] = saved.FeedFile(f.Data, other.name)
				}
			}
		}
		group.Go(func() {
			c, err := line.play(ctx, h)
			if err == nil || hasCounted(c) {
				counts[i] = line.label + ": " + c.String()
			}
			switch {
			case err == nil, ctx.Err() != nil:
			case feed.HasLeft(err):
				h.Notify("ignored, because it had ended before the run was resumed")
			case !errors.As(err, new(*feed.RunError)) || !isEnding(ctx, run):
				errs[i] = fmt.Errorf("%s: %w", line.label, err)
				fail(plan.ErrParticipantFailed)
			}
		})
	}
	return func() (*summary.Summary, error) {
		defer cancel()
		s, err := run.Wait(ctx)
		if err != nil || s.Interrupted {
			cancel()
		}
		group.Wait()
		stopFollowing()
		for _, text := range slices.DeleteFunc(counts, func(text string) bool { return text == "" }) {
			f.Notify(text)
		}
		if stopped, ok := errors.AsType[*session.StoppedError](err); ok && f.Data != "" && strings.HasSuffix(stopped.Command, usage.Quote(f.Data)) {
			err = &session.StoppedError{State: stopped.State, Command: stopped.Command + f.live.arguments()}
		}
		return s, cmp.Or(append(errs, err)...)
	}
}

// isEnding reports whether a run ends soon. The run's error then says more than a participant's.
func isEnding(ctx context.Context, run session.Run) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	_, err := run.Wait(ctx)
	return !errors.Is(err, context.DeadlineExceeded)
}

// followPace returns a function that gives a run's current pace. Its first call waits until the run
// has reported one, or has ended.
func followPace(ctx context.Context, run session.Run) (pace func() float64, stop func()) {
	var bits atomic.Uint64
	known := make(chan struct{})
	isKnown := sync.OnceFunc(func() { close(known) })
	stop = wait.Beside(ctx, func(ctx context.Context) {
		defer isKnown()
		// If the run cannot be followed, the participant's own calls fail too, and say why.
		_ = run.Follow(ctx, func(p session.Progress) {
			if p.Phase == control.Running || p.Phase == control.Paused {
				bits.Store(math.Float64bits(p.Pace))
				isKnown()
			}
		})
	})
	pace = func() float64 {
		<-known
		return math.Float64frombits(bits.Load())
	}
	return pace, stop
}
