package command

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cluster/certs"
	"github.com/simnode/simnode/usage"
)

func (e *Env) certsCommand() *cobra.Command {
	var dir string
	var users, hosts []string
	var format *Word
	cmd := &cobra.Command{
		Use:   "certs NAME... [flags]",
		Short: "Generate TLS certificates for a cluster",
		Long: `Generates a certificate and key for each node NAME, and for each --user who connects with --cert and --key.
They are signed by the CA in --dir, which is created if needed. Existing files are never overwritten.

A node's certificate is valid for its NAME, localhost and each --host that is not the name of another certificate.
A user's certificate is not valid for any node or host. A node needs ` + certs.CAFile + `, NAME.pem and NAME-key.pem.
Keep ` + certs.CAKeyFile + ` off the nodes: anyone who has it can issue certificates.

Exit codes: 0 done, 1 a file could not be written, 2 bad usage.`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args)+len(users) == 0 {
				return fmt.Errorf("certs needs at least one name: %s", cmd.UseLine())
			}
			return nil
		},
		RunE: e.WrapRun(func(_ *cobra.Command, names []string) error {
			if dir == "" {
				return usage.Errorf("--dir must not be empty: set a value or omit the flag")
			}
			if len(names) == 0 && len(hosts) > 0 {
				return usage.Errorf("--host applies only to node certificates, and no node was specified: omit the flag")
			}
			if err := certs.Create(dir, names, users, hosts); err != nil {
				return err
			}
			files := []string{filepath.Join(dir, certs.CAFile)}
			for _, name := range slices.Concat(names, users) {
				files = append(files, filepath.Join(dir, certs.CertFile(name)), filepath.Join(dir, certs.KeyFile(name)))
			}
			if format.Text == "json" {
				return e.PrintJSON(map[string]any{"files": files})
			}
			return e.Printf("%s\n", strings.Join(files, "\n"))
		}),
	}
	cmd.Flags().StringVar(&dir, "dir", "certs", "directory `DIR` for the CA and certificates, created if missing")
	cmd.Flags().StringArrayVar(&hosts, "host", nil, "additional `HOST` name or IP address of the nodes (repeatable)")
	cmd.Flags().StringArrayVar(&users, "user", nil,
		"also generate a certificate for the user `NAME`, which is not valid for a node (repeatable)")
	format = FormatFlag(cmd)
	return cmd
}
