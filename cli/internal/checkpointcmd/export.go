package checkpointcmd

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/wording"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/usage"
)

func (e *env) checkpointExport() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "export DIR N FILE [flags]",
		Short: "Export a checkpoint to a single file",
		Long: `Writes checkpoint N (a number, or latest) of the run in DIR to a ZIP file, together with the scenario, the
settings and the output recorded so far: everything needed to resume on another machine.`,
		Args: exactly(3),
	}
	format := command.FormatFlag(cmd)
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		var m *checkpoint.Manifest
		err := e.read(cmd.Context(), args[0], func(d *saved.Dir) (err error) {
			if m, err = d.Find(args[1]); err != nil {
				return err
			}
			return d.Export(m, args[2])
		})
		if err != nil {
			return err
		}
		info, err := os.Stat(args[2])
		if err != nil {
			return err
		}
		if format.Text == "json" {
			return e.PrintJSON(map[string]any{"number": m.Number, "at_s": m.At.Seconds(), "file": args[2], "bytes": info.Size()})
		}
		return e.Printf("checkpoint %d at %v exported to %s (%s)\n", m.Number, wording.SpokenTime(m.At), args[2], bytesize.Format(uint64(info.Size())))
	})
	return cmd
}

func (e *env) checkpointImport() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "import FILE|WHERE DIR [flags]",
		Short: "Create a run directory from an exported checkpoint or an archive",
		Long: `Creates run directory DIR, which must be new or empty, from the exported checkpoint FILE or from archive WHERE
(a directory or URL). Continue the run with resume DIR. Results go to DIR/results unless resume is given --out,
and new checkpoints are archived only if it is given --archive.`,
		Args: exactly(2),
	}
	at := "latest"
	cmd.Flags().StringVar(&at, "at", at, "checkpoint number `N` to import from an archive, or latest")
	format := command.FormatFlag(cmd)
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		m, err := importFrom(cmd.Context(), args[0], at, args[1])
		if err != nil {
			return err
		}
		if format.Text == "json" {
			return e.PrintJSON(map[string]any{"number": m.Number, "at_s": m.At.Seconds(), "dir": args[1]})
		}
		return e.Printf("checkpoint %d at %v imported into %s; resume with: %s resume %s\n", m.Number, wording.SpokenTime(m.At), args[1], e.Program, usage.Quote(args[1]))
	})
	return cmd
}

// importFrom creates a run directory from an archive or an exported checkpoint.
func importFrom(ctx context.Context, from, at, dir string) (*checkpoint.Manifest, error) {
	number, err := saved.ParseNumber(at)
	switch {
	case err != nil:
		return nil, err
	case saved.IsArchive(from):
		return saved.Restore(ctx, from, number, dir, func(*saved.Dir) error { return nil })
	case number != 0:
		return nil, usage.Errorf("--at applies only to archives, and %s is not one: an exported file contains a single checkpoint",
			from)
	}
	return saved.Import(from, dir)
}
