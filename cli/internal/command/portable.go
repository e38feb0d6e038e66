package command

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/usage"
)

// portableJSON is the output of portable -o json.
type portableJSON struct {
	OK       bool                 `json:"ok"`
	Findings []arithmetic.Finding `json:"findings,omitempty"`
}

func (e *Env) portableCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "portable [PATH] [flags]",
		Short: "Find the lines of a Go model that compute differently on arm64",
		Long: `Lists the lines at which a program for arm64 fuses a product with a sum, or calls a function whose results differ
from those on amd64. Runs of a Go model can use both architectures only if its program has no such line. PATH is a
program built for arm64, or the directory of a main package, which is then built with go (default: ".").

Exit codes: 0 no such lines, 1 some were found, 2 bad usage, or PATH cannot be built or read.`,
		Args: cobra.MaximumNArgs(1),
	}
	format := FormatFlag(cmd)
	cmd.RunE = e.WrapRun(func(cmd *cobra.Command, args []string) error {
		path := "."
		if len(args) > 0 {
			path = args[0]
		}
		findings, err := scanForArm64(cmd.Context(), path)
		if cmd.Context().Err() != nil {
			return cmd.Context().Err()
		}
		if err != nil {
			return usage.Wrap(err)
		}
		if err := e.printFindings(findings, format.Text); err != nil || len(findings) == 0 {
			return err
		}
		return fmt.Errorf("%s may compute differently on arm64: write x*y + z as float64(x*y) + z, "+
			"and use the functions of package sim instead of those of math", path)
	})
	return cmd
}

func (c *Console) printFindings(findings []arithmetic.Finding, format string) error {
	if format == "json" {
		return c.PrintJSON(portableJSON{OK: len(findings) == 0, Findings: findings})
	}
	if len(findings) == 0 {
		return c.Printf("ok: no line rounds differently on amd64 and arm64\n")
	}
	for _, finding := range findings {
		if err := c.Printf("%v\n", finding); err != nil {
			return err
		}
	}
	return nil
}

// scanForArm64 scans the program at path. If path is a directory, it first builds the program.
func scanForArm64(ctx context.Context, path string) ([]arithmetic.Finding, error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return arithmetic.Scan(path)
	}
	dir, err := os.MkdirTemp("", "simnode-portable-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	program := filepath.Join(dir, "program")
	build := exec.CommandContext(ctx, "go", "build", "-buildmode=exe", "-o", program, ".")
	build.Dir = path
	build.Env = append(build.Environ(), "GOARCH=arm64")
	if output, err := build.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%s cannot be built for arm64 (%w): specify the directory of a main "+
			"package, or a program built with GOARCH=arm64\n%s", path, err, output)
	}
	return arithmetic.Scan(program)
}
