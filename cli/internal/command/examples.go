package command

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/examples"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/scenarios"
	"github.com/simnode/simnode/usage"
)

// example is a built-in scenario or model that the program can write into a directory.
type example struct {
	Name    string   `json:"name"`
	Kind    string   `json:"kind"`
	Summary string   `json:"summary"`
	Files   []string `json:"files"`
	source  fs.FS
}

// examples lists the scenarios whose models this program has, and the example model.
func (e *Env) examples() (list []example) {
	for _, s := range scenarios.All() {
		if slices.Contains(e.modelNames(), s.Model) {
			list = append(list, example{s.Name, "scenario", s.Summary, append([]string{s.Name + ".yaml"}, s.Data...), scenarios.Files()})
		}
	}
	return append(list, example{"flock", "model", "Go source of a small model, as a starting point for your own",
		[]string{"main.go", "flock.yaml"}, examples.Flock()})
}

func (e *Env) exampleNames() (names []string) {
	for _, x := range e.examples() {
		names = append(names, x.Name)
	}
	return names
}

func (e *Env) examplesCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "examples [NAME] [flags]",
		Short: "List the built-in examples, or write one into a directory to edit",
		Long: `Lists the examples that are built into the program. Run a built-in scenario with run NAME.

With NAME, writes that example and its data into a directory. No file is overwritten.`,
		Args:      AtMostOneName,
		ValidArgs: e.exampleNames(),
	}
	format := FormatFlag(cmd)
	cmd.Flags().StringVar(&dir, "out", "", "directory `DIR` to write the example to, created if missing (default NAME)")
	cmd.RunE = e.WrapRun(func(_ *cobra.Command, args []string) error {
		switch {
		case len(args) > 0:
			return e.writeExample(args[0], cmp.Or(dir, args[0]), format.Text)
		case dir != "":
			return usage.Errorf("--out needs the name of an example: %s", strings.Join(e.exampleNames(), ", "))
		}
		return e.listExamples(format.Text)
	})
	return cmd
}

func (e *Env) listExamples(format string) error {
	if format == "json" {
		return e.PrintJSON(map[string]any{"examples": e.examples()})
	}
	rows := [][]string{{"NAME", "KIND", "SUMMARY"}}
	for _, x := range e.examples() {
		rows = append(rows, []string{x.Name, x.Kind, x.Summary})
	}
	if err := e.Table(rows); err != nil {
		return err
	}
	err := e.Printf("\nGet a copy to edit:  %s examples NAME\n", e.Program)
	if err == nil && e.examples()[0].Kind == "scenario" {
		err = e.Printf("Run a scenario:      %s run NAME\n", e.Program)
	}
	return err
}

func (e *Env) writeExample(name, dir, format string) error {
	i := slices.Index(e.exampleNames(), name)
	if i < 0 {
		return usage.Errorf("unknown example %q: %savailable: %s", name, didYouMean(name, e.exampleNames()), strings.Join(e.exampleNames(), ", "))
	}
	x := e.examples()[i]
	if err := x.writeTo(dir); err != nil {
		return usage.Errorf("cannot write example %s: %w; choose another directory with --out", name, err)
	}
	if format == "json" {
		return e.PrintJSON(map[string]any{"dir": dir, "example": x})
	}
	next := fmt.Sprintf("%s run %s", e.Program, usage.Quote(filepath.Join(dir, name+".yaml")))
	if x.Kind == "model" {
		next = fmt.Sprintf("cd %s && go mod init %[2]s && go mod tidy && go run . run %[2]s.yaml", usage.Quote(dir), name)
	}
	return e.Printf("wrote %s to %s\nrun it with: %s\n", strings.Join(x.Files, ", "), usage.Quote(dir), next)
}

// writeTo writes the files that dir lacks. It writes nothing if any file exists with other content.
func (x example) writeTo(dir string) error {
	type file struct {
		path string
		data []byte
	}
	var missing []file
	for _, name := range x.Files {
		data, err := fs.ReadFile(x.source, name)
		if err != nil {
			return err
		}
		path := filepath.Join(dir, name)
		switch there, err := os.ReadFile(path); {
		case errors.Is(err, fs.ErrNotExist):
			missing = append(missing, file{path, data})
		case err != nil:
			return err
		case !bytes.Equal(there, data):
			return fmt.Errorf("%s already exists with different content", path)
		}
	}
	for _, f := range missing {
		if err := os.MkdirAll(filepath.Dir(f.path), 0o777); err != nil {
			return err
		}
		if err := os.WriteFile(f.path, f.data, 0o666); err != nil {
			return err
		}
	}
	return nil
}

// Locate returns the path of the scenario that an argument names. It prints a note if a local file
// replaces a built-in example or its data.
func (e *Env) Locate(name string) string {
	path := scenario.Locate(name)
	x, builtin := scenarios.Find(name)
	if builtin && path != name {
		fmt.Fprintf(e.Stderr, "using %s instead of the built-in example\n", path)
		return path
	}
	for _, file := range x.Data {
		if _, err := os.Stat(file); err == nil && filepath.Ext(file) != ".md" {
			fmt.Fprintf(e.Stderr, "using %s instead of the built-in data\n", file)
		}
	}
	return path
}
