package command

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/gomod"
	"github.com/simnode/simnode/examples"
	"github.com/simnode/simnode/internal/base/spelling"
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
	// run is the command that runs a model in its directory.
	run string
}

// examples lists the scenarios whose models this program has, and the example models.
func (e *Env) examples() (list []example) {
	for _, s := range scenarios.All() {
		if slices.Contains(e.modelNames(), s.Model) {
			list = append(list, example{
				Name: s.Name, Kind: "scenario", Summary: s.Summary,
				Files: append([]string{s.Name + ".yaml"}, s.Data...), source: scenarios.Files(),
			})
		}
	}
	for _, m := range examples.Models() {
		list = append(list, example{
			Name: m.Name, Kind: "model", Summary: m.Summary,
			Files: embeddedNames(m.Files()), source: m.Files(), run: m.Run,
		})
	}
	return list
}

// embeddedNames lists embedded files, which can always be read.
func embeddedNames(files fs.FS) (names []string) {
	_ = fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			names = append(names, name)
		}
		return err
	})
	return names
}

func (e *Env) exampleNames() (names []string) {
	for _, x := range e.examples() {
		names = append(names, x.Name)
	}
	return names
}

func (e *Env) examplesCommand() *cobra.Command {
	var dir, checkout string
	cmd := &cobra.Command{
		Use:   "examples [NAME] [flags]",
		Short: "List the built-in examples, or write one into a directory to edit",
		Long: `Lists the examples that are built into the program. Run a built-in scenario with run NAME.

With NAME, writes that example and its data into a directory. No file is overwritten.
A model becomes a Go module that uses the simnode from which this program was built.`,
		Args:      AtMostOneName,
		ValidArgs: e.exampleNames(),
	}
	format := FormatFlag(cmd)
	cmd.Flags().StringVar(&dir, "out", "", "directory `DIR` to write the example to, created if missing (default NAME)")
	cmd.Flags().StringVar(&checkout, "checkout", "",
		"build a model with the checkout of simnode in `DIR` (default: the source of this program)")
	cmd.RunE = e.WrapRun(func(_ *cobra.Command, args []string) error {
		if err := NotEmpty(cmd.Flags(), "checkout"); err != nil {
			return err
		}
		switch {
		case len(args) > 0:
			return e.writeExample(args[0], cmp.Or(dir, args[0]), checkout, format.Text)
		case checkout != "":
			return usage.Errorf("--checkout needs the name of a model, such as flock")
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

func (e *Env) writeExample(name, dir, checkout, format string) error {
	i := slices.Index(e.exampleNames(), name)
	if i < 0 {
		return usage.Errorf("unknown example %q: %savailable: %s", name, spelling.DidYouMean(name, e.exampleNames()), strings.Join(e.exampleNames(), ", "))
	}
	x := e.examples()[i]
	if x.Kind == "model" {
		return e.writeModel(x, dir, checkout, format)
	}
	if checkout != "" {
		return usage.Errorf("--checkout applies to a model in Go, but %s is a scenario: omit it", name)
	}
	file := usage.Quote(filepath.Join(dir, name+".yaml"))
	return e.copyExample(x, dir, nil, format, "run it with: "+e.Program+" run "+file)
}

// writeModel writes an example as a Go module.
func (e *Env) writeModel(x example, dir, checkout, format string) (err error) {
	source := gomod.Find()
	if checkout != "" {
		if source, err = gomod.Checkout(checkout); err != nil {
			return usage.Errorf("--checkout: %w", err)
		}
	}
	if source == (gomod.Source{}) {
		e.Warn([]string{"the example gets no go.mod without --checkout: this program cannot find " +
			"its source, since it is a release, was built with -trimpath, or its checkout has moved; " +
			"a release's source archive, once unpacked, serves as the checkout"})
		return e.copyExample(x, dir, nil, format, fmt.Sprintf(
			"complete it with: %s examples %s --out %s --checkout PATH/TO/simnode",
			e.Program, x.Name, usage.Quote(dir)))
	}
	module, err := source.Module(x.Name, dir)
	if err != nil {
		return usage.Errorf("cannot make a module of example %s: %w; "+
			"specify a complete checkout of simnode with --checkout", x.Name, err)
	}
	commands := slices.Concat([]string{"cd " + usage.Quote(dir)}, module.Commands, []string{x.run})
	advice := append(module.Notes,
		"run it with: "+strings.Join(commands, " && "), "then test it with: go test ./...")
	return e.copyExample(x, dir, module.Files, format, advice...)
}

// copyExample writes an example with some generated files, and prints what it wrote.
func (e *Env) copyExample(
	x example, dir string, generated map[string][]byte, format string, advice ...string,
) (err error) {
	files := map[string][]byte{}
	for _, name := range x.Files {
		if files[name], err = fs.ReadFile(x.source, name); err != nil {
			return err
		}
	}
	maps.Copy(files, generated)
	x.Files = append(x.Files, slices.Sorted(maps.Keys(generated))...)
	if err := writeMissing(dir, files); err != nil {
		return usage.Errorf("cannot write example %s: %w; choose another directory with --out", x.Name, err)
	}
	if format == "json" {
		return e.PrintJSON(map[string]any{"dir": dir, "example": x})
	}
	return e.Printf("wrote %s to %s\n%s\n",
		strings.Join(x.Files, ", "), usage.Quote(dir), strings.Join(advice, "\n"))
}

// writeMissing writes the files that dir lacks. It writes nothing if any has other content there.
func writeMissing(dir string, files map[string][]byte) error {
	var missing []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		path := filepath.Join(dir, name)
		switch there, err := os.ReadFile(path); {
		case errors.Is(err, fs.ErrNotExist):
			missing = append(missing, name)
		case err != nil:
			return err
		case !bytes.Equal(there, files[name]):
			return fmt.Errorf("%s already exists with different content", path)
		}
	}
	for _, name := range missing {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			return err
		}
		if err := os.WriteFile(path, files[name], 0o666); err != nil {
			return err
		}
	}
	return nil
}

// Locate returns the path of the scenario that an argument names. It prints a note if a local file
// replaces a built-in example or its data, or if a directory hides a file of the same name.
func (e *Env) Locate(name string) string {
	path := scenario.Locate(name)
	x, builtin := scenarios.Find(name)
	if builtin && path != name {
		fmt.Fprintf(e.Stderr, "using %s instead of the built-in example\n", path)
		return path
	}
	if _, err := os.Stat(name + ".yaml"); err == nil && path != name {
		fmt.Fprintf(e.Stderr, "using %s, and not %s.yaml\n", path, name)
	}
	for _, file := range x.Data {
		if _, err := os.Stat(file); err == nil && filepath.Ext(file) != ".md" {
			fmt.Fprintf(e.Stderr, "using %s instead of the built-in data\n", file)
		}
	}
	return path
}
