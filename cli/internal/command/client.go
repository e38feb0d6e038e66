package command

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/cluster/certs"
	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/usage"
)

// clientFlags holds a cluster's address and the client's credentials. Each of these flags falls
// back to an environment variable.
type clientFlags struct {
	cluster, token, ca, cert, key string
	format                        *Word
	// wait is a flag of submit and watch only.
	wait time.Duration
}

// defaultCluster returns the default API address of a node on this machine.
func defaultCluster() string { return fmt.Sprintf("127.0.0.1:%d", api.DefaultPort) }

// clientCodes is the help text on the exit codes of the cluster commands.
const clientCodes = "Exit codes: 0 done, 1 the request was refused or failed, 2 bad usage, 3 cluster unreachable."

// clusterCommands returns the commands that call a cluster's API.
func (e *Env) clusterCommands() []*cobra.Command {
	return []*cobra.Command{e.submitCommand(), e.statusCommand(), e.mapCommand(), e.watchCommand(), e.feedCommand(), e.pauseCommand(), e.resumeCommand(), e.stopCommand(),
		e.saveCommand(), e.suspendCommand(), e.deleteCommand(), e.archivesCommand(),
		e.resultsCommand(), e.nodesCommand(), e.limitsCommand(), e.drainCommand(), e.logsCommand()}
}

// clusterCode returns the exit code for a cluster's error, and Failed for any other.
func clusterCode(err error) int {
	var refused *api.Error
	switch {
	case errors.As(err, new(*api.Unreachable)):
		return Unreachable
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

// clientFlags adds the flags of a cluster command.
func (e *Env) clientFlags(cmd *cobra.Command) *clientFlags {
	f := &clientFlags{format: FormatFlag(cmd)}
	flags := cmd.Flags()
	flags.StringVar(&f.cluster, "cluster", "", "API address `HOST:PORT` of any node, or a comma-separated list (default SIMNODE_CLUSTER, or "+defaultCluster()+")")
	flags.StringVar(&f.token, "token", "", "bearer `TOKEN` (default SIMNODE_TOKEN, which keeps it out of the process list; your own servers on this machine need none)")
	flags.StringVar(&f.ca, "ca", "", "CA certificate `FILE` for verifying the nodes (default SIMNODE_CA)")
	flags.StringVar(&f.cert, "cert", "", "client certificate `FILE` (default SIMNODE_CERT)")
	flags.StringVar(&f.key, "key", "", "client private key `FILE` (default SIMNODE_KEY)")
	return f
}

// clientFunc is the body of a cluster command.
type clientFunc func(ctx context.Context, c *api.Client, f *clientFlags, args []string) error

// clientCommand gives cmd the client flags, and makes it connect and call run.
func (e *Env) clientCommand(cmd *cobra.Command, run clientFunc) *cobra.Command {
	f := e.clientFlags(cmd)
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error { return f.call(cmd, args, run) })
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

// interrupted replaces an error that follows an interrupt with ErrInterrupted.
func interrupted(ctx context.Context, err error) error {
	if err != nil && ctx.Err() != nil && !errors.Is(err, session.ErrNotStarted) {
		return ErrInterrupted
	}
	return err
}

// fallback returns a flag's value if the flag was given, and otherwise that of an environment
// variable.
func fallback(cmd *cobra.Command, name, variable, value string) (string, error) {
	if cmd.Flags().Changed(name) {
		return value, NotEmpty(cmd.Flags(), name)
	}
	return fromEnvironment(cmd.Flags().Lookup(name), variable)
}

// connect creates an API client from the flags and the environment.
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
	if strings.Contains(f.cluster, "token=") && !cmd.Flags().Changed("token") {
		f.token = "" // the token of a printed address goes before SIMNODE_TOKEN
	}
	f.cluster = cmp.Or(f.cluster, defaultCluster())
	config, err := f.tls()
	if err != nil {
		return nil, usage.Wrap(diagnosis.WithFlags(err, "--ca", "--cert", "--key"))
	}
	if err := secret.CheckPrivate(f.key); err != nil {
		cmd.PrintErrf("%s: warning: %v\n", cmd.Root().Name(), err)
	}
	c, err := api.NewClient(api.ClientOptions{Address: f.cluster, Token: f.token, TLS: config, Patience: f.wait})
	if err != nil {
		return nil, usage.Wrap(err)
	}
	return c, nil
}

// withClientFlags adds the flags that an error may mention if a node is out of reach, or does not
// know the caller.
func withClientFlags(err error) error {
	refusal, isRefusal := errors.AsType[*api.Error](err)
	if errors.As(err, new(*api.Unreachable)) || (isRefusal && refusal.Kind == api.Unauthenticated) {
		return diagnosis.WithFlags(err, "--cluster", "--token", "--ca", "--cert", "--key")
	}
	return err
}

// tls returns the TLS configuration, or nil for a plaintext connection.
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
	data, err := secret.ReadFile(f.ca)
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
