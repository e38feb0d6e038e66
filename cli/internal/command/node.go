package command

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"os/signal"
	"runtime/pprof"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/internal/base/limits"
	"github.com/simnode/simnode/internal/base/wait"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/server"
	"github.com/simnode/simnode/internal/server/crash"
	"github.com/simnode/simnode/session/supervisor"
	"github.com/simnode/simnode/textfile"
	"github.com/simnode/simnode/usage"
)

// nodeFlags holds the flags of the node command that are not node settings.
type nodeFlags struct {
	config    string
	temporary bool
	format    *Word
	job       *jobFlags
}

// shutdownMargin is the time that a graceful shutdown may take beyond the node's grace period.
const shutdownMargin = 10 * time.Second

func (e *Env) nodeCommand() *cobra.Command {
	f := &nodeFlags{format: NewWord("FORMAT", "text", "json")}
	cmd := &cobra.Command{
		Use:   "node [flags]",
		Short: "Run a cluster node",
		Long: `Runs a cluster node until it is interrupted. Nodes discover each other through --join, elect a coordinator and
run the jobs sent with simnode submit.

Each setting comes from a flag (--cluster-name), an environment variable (SIMNODE_CLUSTER_NAME) or the YAML
file given with --config ("cluster_name: north"), in that order of precedence.

A node listens on loopback by default, where it admits only your own commands and nodes. Other addresses require
certificates (see simnode certs) and a gossip key.
SIGTERM and Ctrl-C shut it down gracefully, within --grace: it hands its regions to other nodes if they can take them,
or else takes a final checkpoint, and transfers leadership. A second signal exits immediately.
To remove a node permanently, use simnode drain --remove.

With --job FILE the node is a rank of a batch job: --expect ranks find each other, run this one scenario, write its
results and exit. After any failure or interruption, the same command continues from the newest checkpoint in
--archive. After --rank-wait the run starts with the ranks that are present, and the others join when they arrive.

Exit codes: 0 graceful shutdown, 1 fatal error or unusable data directory, 2 bad usage, 130 a second signal.
With --job: 0 done, 1 the run failed, 2 bad usage or scenario, 74 this rank or its storage failed,
75 asked to stop before the run had finished, 130 the job was stopped.`,
		Args: NoArguments,
		RunE: e.WrapRun(func(cmd *cobra.Command, _ []string) error { return e.node(cmd.Context(), cmd.Flags(), f) }),
	}
	flags := cmd.Flags()
	for _, s := range server.SettingsOfNode() {
		if s.Switch {
			flags.Bool(s.Name, false, s.Doc)
			continue
		}
		flags.String(s.Name, "", s.Doc)
		flag := flags.Lookup(s.Name)
		if s.Name == "label" {
			flag.Value = joined{flag.Value}
		}
		flag.Value = placeholder{flag.Value, s.Value}
	}
	flags.StringVar(&f.config, "config", "", "YAML configuration `FILE` (default SIMNODE_CONFIG)")
	flags.BoolVar(&f.temporary, "temporary", false, "exit when standard input closes and remove the data directory, which must be new or empty (for single-run clusters)")
	f.format.Add(cmd, "output", "o", "format of the startup line with the node's addresses, or with --job of the summary: text or json")
	f.job = e.addJobFlags(cmd)
	return cmd
}

// node implements the node command.
func (e *Env) node(ctx context.Context, flags *pflag.FlagSet, f *nodeFlags) error {
	if err := f.job.check(flags); err != nil {
		return err
	}
	limits.CollectEarly(ctx)
	e.Stderr = &serialWriter{w: e.Stderr}
	if flags.Changed("rank-wait") && f.job.File == "" {
		return usage.Errorf("--rank-wait needs --job; a standing cluster always waits for --expect nodes")
	}
	config, err := e.nodeConfig(flags, f)
	if err != nil {
		return usage.Wrap(err)
	}
	var earlier crash.Earlier
	if e.life.monitor != nil {
		earlier = e.life.monitor.Earlier
	}
	config.Bind = crash.KeepPort(config.Bind, earlier.Address)
	config.API = crash.KeepPort(config.API, earlier.API)
	// Temporary nodes serve no probes: the nodes of a local run share their environment.
	if config.Health != "" && !f.temporary {
		if config.Probes, err = server.ServeProbes(config.Health); err != nil {
			return err
		}
		defer config.Probes.Close()
	}
	if f.job.File != "" {
		return e.rank(ctx, config, f.job, f.format.Text)
	}
	if f.temporary {
		if err := supervisor.CheckNodeDir(config.Dir); err != nil {
			return err
		}
		// The process that reads the log may be killed. A log write must then not kill the node
		// before it has removed its data.
		signal.Ignore(syscall.SIGPIPE)
		config.Control.UnableWait = supervisor.UnableWait
		config.Control.Disposable = true
		if ticket, ok := os.LookupEnv(supervisor.TicketVariable); ok {
			if err := joinLocalRun(&config, ticket); err != nil {
				return err
			}
		}
	}
	if e.life.hasTerminationLog() || e.life.monitor != nil {
		config.Failed = func(err error) { // like the default, but tells the log and the monitor
			message := fmt.Sprintf("node %s is exiting: %v", config.Name, err)
			e.Notify(message)
			e.life.abort(Failed, message)
		}
	}
	if !server.AwaitRejoin(ctx, config) {
		return nil
	}
	started, cancel := context.WithTimeout(ctx, time.Minute)
	config.Monitor = e.life.monitorOptions()
	n, err := server.Start(started, config)
	cancel()
	if errors.Is(err, context.Canceled) && ctx.Err() != nil {
		return nil // the node was stopped before it had started
	}
	if err != nil {
		return err
	}
	if earlier.Address == "" {
		if err := e.printListening(n, f.format.Text); err != nil {
			return errors.Join(err, n.Close())
		}
	}
	if f.temporary {
		e.serveTemporarily(ctx, n, config.Dir)
	}
	select {
	case <-ctx.Done():
		fmt.Fprintln(e.Stderr, "shutting down; press Ctrl-C again to quit")
	case <-n.Drained():
	}
	return shutDownNode(n, config.Grace)
}

// serveTemporarily waits until a temporary node is no longer needed, removes its data and exits.
func (e *Env) serveTemporarily(ctx context.Context, n *server.Node, dir string) {
	ended := wait.Go(func() { _, _ = io.Copy(io.Discard, os.Stdin) })
	select {
	case <-ended:
	case <-n.Drained():
	case <-ctx.Done():
	}
	pprof.StopCPUProfile() // in case the orders have started one
	// Close the node first. A goroutine that still writes would recreate files, or would exit the
	// process on finding its directory gone.
	n.CloseWithin(3 * time.Second)
	if err := supervisor.RemoveNodeDir(dir); err != nil {
		fmt.Fprintf(e.Stderr, "%s: %v\n", e.Program, err)
		os.Exit(Failed)
	}
	os.Exit(Done)
}

// joinLocalRun completes the configuration of a node that a supervisor has started.
func joinLocalRun(config *server.Config, ticket string) (err error) {
	if ticket != "" {
		config.Archive = "" // the parent process does the archiving
		if config.Parent, err = saved.Join(ticket, config.Name); err != nil {
			return err
		}
	}
	var orders supervisor.Orders
	if err := json.NewDecoder(os.Stdin).Decode(&orders); err != nil {
		return fmt.Errorf("the process that started this node sent no instructions: %w", err)
	}
	config.Join, config.Spin = orders.Join, orders.Spin
	if config.Tokens, err = api.ParseTokens([]byte("operate " + orders.Token)); err != nil {
		return fmt.Errorf("the process that started this node sent no valid token: %w", err)
	}
	if len(config.Join) == 0 {
		config.Timing = cluster.Loopback()
		config.Timing.Settle = time.Nanosecond // there is no earlier cluster to hear of
	}
	if orders.Profile == "" {
		return nil
	}
	file, err := os.Create(orders.Profile) // it stays open until the process exits
	if err != nil {
		return fmt.Errorf("--cpuprofile: %w", err)
	}
	return pprof.StartCPUProfile(file)
}

// serialWriter lets a node's log and its other messages share a writer. It is not a terminal, so
// progress is printed as lines.
type serialWriter struct {
	mu sync.Mutex
	w  io.Writer
}

func (s *serialWriter) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.w.Write(p)
}

// shutDownNode shuts a node down gracefully.
func shutDownNode(n *server.Node, grace time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), grace+shutdownMargin)
	defer cancel()
	return n.Shutdown(ctx)
}

func (e *Env) printListening(n *server.Node, format string) (err error) {
	l := supervisor.Address{Name: n.Name(), Address: n.Address(), API: n.API()}
	if format == "json" {
		return e.PrintJSON(l)
	}
	line := fmt.Sprintf("node %s: cluster traffic on %s, API on %s\n", l.Name, l.Address, l.API)
	if page := n.Page(e.stdoutFile); page != "" {
		line += "overview: " + page + "\n"
	}
	return e.Printf("%s", line)
}

// joined is the value of a flag that may be repeated, which adds to its comma-separated list.
type joined struct{ pflag.Value }

// Set implements pflag.Value.
func (j joined) Set(text string) error {
	if before := j.String(); before != "" {
		text = before + "," + text
	}
	return j.Value.Set(text)
}

// nodeConfig collects and validates the node's settings.
func (e *Env) nodeConfig(flags *pflag.FlagSet, f *nodeFlags) (server.Config, error) {
	given := map[string]string{}
	for _, s := range server.SettingsOfNode() {
		if flag := flags.Lookup(s.Name); flag.Changed {
			given[s.Name] = flag.Value.String()
		}
	}
	file := f.config
	if file == "" {
		// If there is no home directory, the file is reported as missing below.
		file, _ = fromEnvironment(flags.Lookup("config"), "SIMNODE_CONFIG")
	}
	var data []byte
	if file != "" {
		var err error
		if data, err = textfile.ReadFile(file); err != nil {
			if errors.Is(err, fs.ErrNotExist) {
				err = fmt.Errorf("%s does not exist", file)
			}
			return server.Config{}, fmt.Errorf("--config: %w", err)
		}
	}
	settings, wrong := server.Gather(given, os.LookupEnv, file, data)
	config, format, err := settings.Config()
	if err := errors.Join(wrong, err); err != nil {
		return server.Config{}, err
	}
	config.Models, config.Version = e.Models, e.version()
	config.KeepCrashOutput = e.life.mayKeepCrashOutput()
	options := &slog.HandlerOptions{Level: config.Level, ReplaceAttr: e.nameInLog}
	config.Log = slog.NewTextHandler(e.Stderr, options)
	if format == "json" {
		config.Log = slog.NewJSONHandler(e.Stderr, options)
	}
	return config, nil
}
