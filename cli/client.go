package cli

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cluster/certs"
	kube "github.com/simnode/simnode/k8s/client"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/textfile"
	"github.com/simnode/simnode/usage"
)

// clientFlags say where a cluster is and who asks; each has its environment variable.
type clientFlags struct {
	cluster, token, ca, cert, key string
	format                        *word
	// wait is a flag of submit and watch only.
	wait waitFlag
}

// defaultCluster is a node on this machine.
func defaultCluster() string { return fmt.Sprintf("127.0.0.1:%d", api.DefaultPort) }

// clientCodes tell the exit codes of the commands that ask a cluster.
const clientCodes = "Exit codes: 0 done, 1 the request was refused or failed, 2 bad usage, 3 cluster unreachable."

// clusterCommands are those that ask a cluster.
func (e *env) clusterCommands() []*cobra.Command {
	return []*cobra.Command{e.submitCommand(), e.statusCommand(), e.mapCommand(), e.watchCommand(), e.pauseCommand(), e.resumeCommand(), e.stopCommand(),
		e.saveCommand(), e.suspendCommand(), e.archivesCommand(),
		e.resultsCommand(), e.nodesCommand(), e.drainCommand(), e.logsCommand()}
}

// clusterCode is the exit code for an error of a cluster; Failed for any other.
func clusterCode(err error) int {
	var lost *api.Unreachable
	var refused *api.Error
	var failure *k8sFailure
	switch {
	case errors.As(err, &lost), errors.As(err, new(*kube.UnreachableError)):
		return Unreachable
	case errors.As(err, &failure):
		return failure.code
	case !errors.As(err, &refused):
		return Failed
	}
	switch refused.Kind {
	case api.Unavailable:
		return Unreachable
	case api.Invalid, api.NotFound, api.Unauthenticated, api.Forbidden:
		return BadUsage
	}
	return Failed
}

// clientFlags adds the flags of a command that asks a cluster.
func (e *env) clientFlags(cmd *cobra.Command) *clientFlags {
	f := &clientFlags{format: newWord("FORMAT", "text", "json")}
	flags := cmd.Flags()
	flags.StringVar(&f.cluster, "cluster", "", "API address `HOST:PORT` of any node, or a comma-separated list (default SIMNODE_CLUSTER, or "+defaultCluster()+")")
	flags.StringVar(&f.token, "token", "", "bearer `TOKEN` (default SIMNODE_TOKEN, which keeps it out of the process list)")
	flags.StringVar(&f.ca, "ca", "", "CA certificate `FILE` for verifying the nodes (default SIMNODE_CA)")
	flags.StringVar(&f.cert, "cert", "", "client certificate `FILE` (default SIMNODE_CERT)")
	flags.StringVar(&f.key, "key", "", "client private key `FILE` (default SIMNODE_KEY)")
	f.format.add(cmd, "output", "o", "output format: text or json")
	return f
}

// clientFunc is what a command does with a cluster.
type clientFunc func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error

// clientCommand fills in what all commands that ask a cluster have in common.
func (e *env) clientCommand(cmd *cobra.Command, run clientFunc) *cobra.Command {
	f := e.clientFlags(cmd)
	cmd.RunE = e.begin(func(cmd *cobra.Command, args []string) error { return f.call(cmd, args, run) })
	return cmd
}

func (f *clientFlags) call(cmd *cobra.Command, args []string, run clientFunc) error {
	c, err := f.connect(cmd)
	if err != nil {
		return err
	}
	defer c.Close()
	return interrupted(cmd.Context(), run(cmd.Context(), c, f, args))
}

// interrupted makes of an error that a signal brought about one that says so.
func interrupted(ctx context.Context, err error) error {
	if err != nil && ctx.Err() != nil && !errors.Is(err, session.ErrNotStarted) {
		return errInterrupted
	}
	return err
}

// fallback is the value of a flag, or else of an environment variable.
func fallback(cmd *cobra.Command, name, variable, value string) (string, error) {
	if cmd.Flags().Changed(name) {
		return value, notEmpty(cmd.Flags(), name)
	}
	return fromEnvironment(cmd.Flags().Lookup(name), variable)
}

// connect makes the client.
func (f *clientFlags) connect(cmd *cobra.Command) (*api.Client, error) {
	for _, flag := range []struct {
		to             *string
		name, variable string
	}{
		{&f.cluster, "cluster", "SIMNODE_CLUSTER"}, {&f.token, "token", "SIMNODE_TOKEN"},
		{&f.ca, "ca", "SIMNODE_CA"}, {&f.cert, "cert", "SIMNODE_CERT"}, {&f.key, "key", "SIMNODE_KEY"},
	} {
		var err error
		if *flag.to, err = fallback(cmd, flag.name, flag.variable, *flag.to); err != nil {
			return nil, err
		}
	}
	var fragment string // of the address of a view
	if f.cluster, fragment, _ = strings.Cut(f.cluster, "#"); fragment != "" && !cmd.Flags().Changed("token") {
		values, _ := url.ParseQuery(fragment)
		f.token = cmp.Or(values.Get("token"), f.token)
	}
	if f.cluster == "" {
		f.cluster = defaultCluster()
	}
	config, err := f.tls()
	if err != nil {
		return nil, usage.Wrap(err)
	}
	if err := certs.CheckPrivate(f.key); err != nil {
		cmd.PrintErrf("%s: warning: %v\n", cmd.Root().Name(), err)
	}
	c, err := api.NewClient(api.ClientOptions{Address: f.cluster, Token: f.token, TLS: config, Patience: f.wait.Duration})
	if err != nil {
		return nil, usage.Wrap(err)
	}
	return c, nil
}

// tls is nil for clear text.
func (f *clientFlags) tls() (*tls.Config, error) {
	switch {
	case f.ca == "" && f.cert == "" && f.key == "":
		return nil, nil
	case f.ca == "":
		return nil, fmt.Errorf("--cert and --key need --ca, the cluster's CA certificate")
	case (f.cert == "") != (f.key == ""):
		return nil, fmt.Errorf("--cert and --key must be used together")
	}
	config := &tls.Config{MinVersion: tls.VersionTLS13, RootCAs: x509.NewCertPool()}
	data, err := textfile.ReadFile(f.ca)
	if err != nil {
		return nil, fmt.Errorf("--ca: %w", err)
	}
	if !config.RootCAs.AppendCertsFromPEM(data) {
		return nil, fmt.Errorf("--ca: %s contains no certificate; expected PEM, as written by certs", f.ca)
	}
	if f.cert != "" {
		own, err := certs.LoadPair(f.cert, f.key)
		if err != nil {
			return nil, fmt.Errorf("--cert and --key: %w", err)
		}
		config.Certificates = []tls.Certificate{own}
	}
	return config, nil
}

// oneJob takes a job as the only argument, or none.
func oneJob(cmd *cobra.Command, args []string) error {
	if len(args) > 1 {
		return fmt.Errorf("%s takes one job, got extra argument %q: %s", cmd.Name(), args[1], cmd.UseLine())
	}
	return nil
}

// pickLive returns the job that is named or, if none is, the one that has not ended.
func pickLive(ctx context.Context, c *api.Client, args []string) (string, error) {
	if len(args) > 0 {
		return args[0], nil
	}
	live, _, old, err := liveAndLast(ctx, c)
	if err != nil {
		return "", err
	}
	switch len(live) {
	case 0:
		if old != "" {
			return "", mayBeOld("no job is waiting or running", old)
		}
		return "", usage.Errorf("no job is waiting or running; specify one of the jobs listed by status")
	case 1:
		return live[0], nil
	}
	return "", usage.Errorf("there are several jobs: specify one of %s", strings.Join(live, ", "))
}

// pickAny is like pickLive, but takes the last job if all have ended.
func pickAny(ctx context.Context, c *api.Client, args []string) (string, error) {
	if len(args) > 0 {
		return args[0], nil
	}
	live, last, _, err := liveAndLast(ctx, c)
	switch {
	case err != nil:
		return "", err
	case len(live) == 0 && last != "":
		return last, nil
	}
	return pickLive(ctx, c, args)
}

// pickEnded returns the job that is named or, if none is, the last one that has ended.
func pickEnded(ctx context.Context, c *api.Client, args []string) (string, error) {
	if len(args) > 0 {
		return args[0], nil
	}
	_, last, old, err := liveAndLast(ctx, c)
	switch {
	case err == nil && last == "" && old != "":
		err = mayBeOld("no job has finished yet", old)
	case err == nil && last == "":
		err = usage.Errorf("no job has finished yet; status lists them")
	}
	return last, err
}

// mayBeOld is the error for what is so as far as a node knows that may not know all.
func mayBeOld(what, old string) error {
	return api.Errorf(api.Unavailable, "%s according to this node, whose state may be stale: %s", what, summary.OneLine(old))
}

// liveAndLast returns the jobs that have not ended, and the last one that has. old says why others may know more.
func liveAndLast(ctx context.Context, c *api.Client) (live []string, last, old string, err error) {
	k, jobs, err := c.Status(ctx, "")
	for _, j := range jobs {
		if j.Phase.Ended() {
			last = j.ID
		} else {
			live = append(live, j.ID)
		}
	}
	return live, last, k.Old, err
}

// printJSON prints v as the output of a command.
func (e *env) printJSON(v any) error {
	data, err := summary.Encode(v)
	if err != nil {
		return err
	}
	_, err = e.stdout.Write(data)
	return err
}

// table prints rows in columns, the first one as their heads.
func (e *env) table(rows [][]string) error {
	w := tabwriter.NewWriter(e.stdout, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		for i, cell := range row {
			if cell == "" {
				cell = "-"
			}
			row[i] = summary.OneLine(cell)
		}
		if _, err := fmt.Fprintln(w, strings.Join(row, "\t")); err != nil {
			return err
		}
	}
	return w.Flush()
}
