package cli

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/server"
	"github.com/simnode/simnode/textfile"
	"github.com/simnode/simnode/usage"
)

// count is a flag whose value is an integer from 1 to most. 0 means that the flag was not given.
type count struct{ n, most int }

func (c *count) String() string {
	if c.n == 0 {
		return ""
	}
	return strconv.Itoa(c.n)
}

func (c *count) Type() string { return "N" }

func (c *count) Set(text string) error {
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 || n > c.most {
		return fmt.Errorf("use a whole number from 1 to %d", c.most)
	}
	c.n = n
	return nil
}

// word is a flag whose value is one of a fixed list. newWord makes the first one the default.
type word struct {
	text    string
	allowed []string
	name    string
}

func newWord(name string, allowed ...string) *word { return &word{allowed[0], allowed, name} }

func (w *word) String() string { return w.text }
func (w *word) Type() string   { return w.name }

func (w *word) Set(text string) error {
	for _, a := range w.allowed {
		if a == text {
			w.text = text
			return nil
		}
	}
	return fmt.Errorf("%sallowed: %s", didYouMean(text, w.allowed), strings.Join(w.allowed, ", "))
}

// add registers w as a flag of cmd, with shell completion.
func (w *word) add(cmd *cobra.Command, name, shorthand, help string) {
	cmd.Flags().VarP(w, name, shorthand, help)
	if err := cmd.RegisterFlagCompletionFunc(name, cobra.FixedCompletions(w.allowed, cobra.ShellCompDirectiveNoFileComp)); err != nil {
		panic(err) // the flag was added twice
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

// flagError extends a flag error with the nearest existing flag and a pointer to the help.
func (e *env) flagError(cmd *cobra.Command, err error) error {
	text := err.Error()
	if unknown, ok := strings.CutPrefix(text, "unknown flag: --"); ok {
		var names []string
		cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
		if cmd.Name() == "submit" && (unknown == "feed" || unknown == "emit" || unknown == "hla" || unknown == "dis") {
			text += fmt.Sprintf("; submit the job with --participant NAME, and then use %s feed", e.program)
		} else if near := scenario.Nearest(unknown, names); near != "" {
			text += fmt.Sprintf("; did you mean --%s?", near)
		}
	}
	return fmt.Errorf("%s; see %s --help", text, cmd.CommandPath())
}

// placeholder wraps a flag's value to change the type name that the help shows.
type placeholder struct {
	pflag.Value
	name string
}

// Type implements pflag.Value.
func (p placeholder) Type() string { return p.name }

// notEmpty returns an error if any of the named flags was given with an empty value.
func notEmpty(flags *pflag.FlagSet, names ...string) error {
	for _, name := range names {
		if flags.Changed(name) && flags.Lookup(name).Value.String() == "" {
			return usage.Errorf("--%s must not be empty: set a value or omit the flag", name)
		}
	}
	return nil
}

// formatFlag adds the --output flag.
func formatFlag(cmd *cobra.Command) *word {
	format := newWord("FORMAT", "text", "json")
	format.add(cmd, "output", "o", "output format: text or json")
	return format
}
