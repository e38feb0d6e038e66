package command

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/server"
	"github.com/simnode/simnode/textfile"
	"github.com/simnode/simnode/usage"
)

// Count is a flag whose value is an integer from 1 to most. 0 means that the flag was not given.
type Count struct{ N, Most int }

func (c *Count) String() string { return unlessZero(c.N) }

func (c *Count) Type() string { return "N" }

func (c *Count) Set(text string) error {
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 || n > c.Most {
		return fmt.Errorf("use a whole number from 1 to %d", c.Most)
	}
	c.N = n
	return nil
}

// Word is a flag whose value is one of a fixed list. newWord makes the first one the default.
type Word struct {
	Text    string
	allowed []string
	name    string
}

func NewWord(name string, allowed ...string) *Word { return &Word{allowed[0], allowed, name} }

func (w *Word) String() string { return w.Text }
func (w *Word) Type() string   { return w.name }

func (w *Word) Set(text string) error {
	if !slices.Contains(w.allowed, text) {
		return fmt.Errorf("%sallowed: %s", spelling.DidYouMean(text, w.allowed), strings.Join(w.allowed, ", "))
	}
	w.Text = text
	return nil
}

// Add registers w as a flag of cmd.
func (w *Word) Add(cmd *cobra.Command, name, shorthand, help string) {
	cmd.Flags().VarP(w, name, shorthand, help)
}

// completeWords gives shell completion to each Word among the flags of cmd and its commands. Cobra
// never frees a flag that has completion, so call this only if a shell asks for completions.
func completeWords(cmd *cobra.Command) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		w, isWord := f.Value.(*Word)
		if !isWord {
			return
		}
		complete := cobra.FixedCompletions(w.allowed, cobra.ShellCompDirectiveNoFileComp)
		if err := cmd.RegisterFlagCompletionFunc(f.Name, complete); err != nil {
			panic(err) // two commands share the flag
		}
	})
	for _, sub := range cmd.Commands() {
		completeWords(sub)
	}
}

// takesPath reports whether a flag's value is one path.
func takesPath(f *pflag.Flag) bool {
	placeholder, _ := pflag.UnquoteUsage(f)
	return f.Value.Type() != "stringArray" && server.IsPath(placeholder)
}

// expandPaths expands a leading ~ in the arguments and path flags of any command.
func expandPaths(cmd *cobra.Command, args []string) error {
	errs := make([]error, len(args))
	for i := range args {
		args[i], errs[i] = textfile.ExpandHome(args[i])
	}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if takesPath(f) {
			path, err := textfile.ExpandHome(f.Value.String())
			errs = append(errs, err, f.Value.Set(path))
		}
	})
	return errors.Join(errs...)
}

// fromEnvironment returns the value of a flag's environment variable, with ~ expanded if the flag
// takes a path.
func fromEnvironment(f *pflag.Flag, variable string) (string, error) {
	if takesPath(f) {
		return textfile.ExpandHome(os.Getenv(variable))
	}
	return os.Getenv(variable), nil
}

// placeholder wraps a flag's value to change the type name that the help shows.
type placeholder struct {
	pflag.Value
	name string
}

// Type implements pflag.Value.
func (p placeholder) Type() string { return p.name }

// NotEmpty returns an error if any of the named flags was given with an empty value.
func NotEmpty(flags *pflag.FlagSet, names ...string) error {
	for _, name := range names {
		if flags.Changed(name) && flags.Lookup(name).Value.String() == "" {
			return usage.Errorf("--%s must not be empty: set a value or omit the flag", name)
		}
	}
	return nil
}

// FormatFlag adds the --output flag.
func FormatFlag(cmd *cobra.Command) *Word {
	format := NewWord("FORMAT", "text", "json")
	format.Add(cmd, "output", "o", "output format: text or json")
	return format
}

// plainSwitch is a flag that is on or off. It lacks the method by which the help would print
// "[=true|false]" after its name.
type plainSwitch struct{ pflag.Value }

// showSwitchesPlainly makes the help of all commands show such flags by their names alone.
func showSwitchesPlainly(root *cobra.Command) {
	help := root.HelpFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if f.Value.Type() == "bool" {
				f.Value = plainSwitch{f.Value}
			}
		})
		help(cmd, args)
	})
}
