package command

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/pflag"

	"github.com/simnode/simnode/internal/formats/asrun"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/summary"
	"github.com/simnode/simnode/textfile"
)

// inputsFlag is --inputs. It stands for a --set of the key inputs, so it goes wherever overrides
// go, but its file is relative to the working directory.
type inputsFlag struct {
	flags *pflag.FlagSet
	file  string
}

// addInputsFlag adds --inputs to flags that have --set.
func addInputsFlag(flags *pflag.FlagSet) {
	flags.Var(&inputsFlag{flags: flags}, "inputs",
		"table of external inputs, or the output directory of a run with participants (default: from the scenario)")
}

func (f *inputsFlag) String() string { return f.file }
func (f *inputsFlag) Type() string   { return "FILE" }

func (f *inputsFlag) Set(text string) error {
	path, err := textfile.ExpandHome(text)
	switch {
	case err != nil:
		return err
	case path == "":
		return errors.New("expected a table, or the output directory of a run with participants")
	case path == f.file: // expandPaths sets it again
		return nil
	case f.file != "":
		return errors.New("a run accepts only one table of inputs: put all rows into one file")
	}
	f.file = path
	if info, err := os.Stat(path); err == nil && info.IsDir() && !holdsParts(path) {
		path = asrun.JournalIn(path)
		if _, err := os.Stat(path); err != nil {
			return fmt.Errorf("the directory has no %s: specify a table, or the output directory of a run with participants",
				asrun.Journal)
		}
	}
	if path, err = filepath.Abs(path); err != nil {
		return err
	}
	return f.flags.Set("set", scenario.SetInputs(path))
}

// holdsParts tells a table that is a directory of Parquet parts from the output of a run.
func holdsParts(dir string) bool {
	entries, _ := os.ReadDir(dir) // the caller reports that it lacks a journal
	found := false
	for _, e := range entries {
		name := e.Name()
		if name == summary.File || name == asrun.Scenario || name == asrun.Journal {
			return false
		}
		found = found || strings.HasSuffix(name, ".parquet") || strings.Contains(name, "=")
	}
	return found
}
