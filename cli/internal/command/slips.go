package command

// This file answers a mistyped command line with the command that was meant.

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/internal/formats/filetype"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/scenarios"
)

// KnownCommand rejects an unknown command and suggests the nearest known one.
func KnownCommand(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	var names []string
	for _, c := range cmd.Commands() {
		names = append(names, c.Name())
	}
	typed, path := args[0], cmd.CommandPath()
	if cmd.HasParent() {
		return fmt.Errorf("unknown command %q: %savailable commands are %s; see %s --help",
			typed, spelling.DidYouMean(typed, names), strings.Join(names, ", "), path)
	}
	if file, ok := scenarioNamed(typed); ok {
		return fmt.Errorf("%q is a scenario, not a command; use: %s run %s",
			typed, path, asArgument(file))
	}
	hint := spelling.DidYouMean(typed, names)
	if meant := commandFor(typed); meant != "" {
		hint = fmt.Sprintf("did you mean %q? ", meant)
	}
	return fmt.Errorf("unknown command %q: %sthe first commands are examples, run, edit, validate, "+
		"sweep and docs; %s --help lists all", typed, hint, path)
}

// commandFor returns the command that does what other programs call by a word, or "".
func commandFor(word string) string {
	switch word {
	case "simulate", "start", "exec", "execute":
		return "run"
	case "list", "ls", "new", "init":
		return "examples"
	case "replicate", "experiment", "batch":
		return "sweep"
	case "lint", "verify":
		return "validate"
	case "manual", "man":
		return "docs"
	}
	return ""
}

// scenarioNamed returns the argument for run, if a word names a scenario.
func scenarioNamed(word string) (string, bool) {
	extensions := filetype.YAML.Extensions()
	_, isExample := scenarios.Find(word)
	if isExample || slices.Contains(extensions, filepath.Ext(scenario.Locate(word))) {
		return word, true
	}
	for _, extension := range extensions {
		if _, err := os.Stat(word + extension); err == nil {
			return word + extension, true
		}
	}
	return "", false
}

// asArgument quotes a word of a suggested command, if a shell would split it.
func asArgument(word string) string {
	if strings.ContainsAny(word, " \t\n'\"$`&|;<>()*?[]{}#") {
		return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
	}
	return word
}

// flagError extends a flag error with what was probably meant, and a pointer to the help.
func (e *Env) flagError(cmd *cobra.Command, err error) error {
	if !cmd.HasParent() {
		// The flag belongs to a command that is missing or misspelt.
		if unknown := KnownCommand(cmd, cmd.Flags().Args()); unknown != nil {
			return unknown
		}
	}
	text := err.Error()
	if unknown, ok := strings.CutPrefix(text, "unknown flag: --"); ok {
		text += e.insteadOfFlag(cmd, unknown)
	} else if _, word, ok := strings.Cut(text, "' in -"); ok && cmd.Flags().Lookup(word) != nil {
		text += fmt.Sprintf("; did you mean --%s?", word)
	} else if strings.Contains(text, `"-o, --output"`) && cmd.Flags().Lookup("out") != nil {
		text += "; the output directory is --out"
	}
	extended := fmt.Errorf("%s; see %s --help", text, cmd.CommandPath())
	if invalid, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		flag := "--" + invalid.GetFlag().Name
		return diagnosis.UseFlag.As(fmt.Sprintf("%q flag", flag)).With(flag).Wrap(extended)
	}
	return extended
}

// insteadOfFlag returns advice that starts with a semicolon, or "".
func (e *Env) insteadOfFlag(cmd *cobra.Command, name string) string {
	if cmd.Name() == "submit" && slices.Contains([]string{"feed", "emit", "hla", "dis"}, name) {
		return fmt.Sprintf("; submit the job with --participant NAME, and then use %s feed", e.Program)
	}
	if cmd.Name() == "submit" && name == "paging-dir" {
		return "; each node chooses its own disk: give that flag to the nodes, and only --paging to submit"
	}
	takesScenario := cmd.Flags().Lookup("set") != nil
	meant := flagFor(name)
	if meant != name && cmd.Flags().Lookup(meant) != nil {
		return fmt.Sprintf("; did you mean --%s?", meant)
	}
	if slices.Contains(sweepKeys(), name) && cmd.Flags().Lookup("vary") != nil {
		return fmt.Sprintf("; use --set sweep.%s=VALUE", name)
	}
	var others []*cobra.Command
	if takesScenario && cmd.Parent() == cmd.Root() {
		others = siblings(cmd, "run", "sweep")
	}
	// A flag that another command has is more probable than a misspelling of a flag of this one.
	for _, other := range others {
		if other.Flags().Lookup(meant) != nil {
			return e.flagOfAnother(cmd, other, name, meant)
		}
	}
	if near := nearestFlag(cmd, name); near != "" {
		return fmt.Sprintf("; did you mean --%s?", near)
	}
	for _, other := range others {
		if near := nearestFlag(other, name); near != "" {
			return e.flagOfAnother(cmd, other, name, near)
		}
	}
	if takesScenario && cmd.Name() != "resume" { // a resume changes no parameter
		return fmt.Sprintf("; if that is a parameter of the scenario, use --set params.%s=VALUE",
			strings.TrimPrefix(name, "params."))
	}
	return ""
}

// flagFor returns the flag that does what other programs call by a name, or else that name.
func flagFor(name string) string {
	switch name {
	case "runs", "reps", "repeat", "samples", "trials":
		return "replications"
	case "until", "duration", "time", "stop":
		return "end"
	case "threads", "cores", "jobs":
		return "workers"
	}
	return name
}

// sweepKeys lists the keys of the section sweep that users take for flags.
func sweepKeys() []string {
	return []string{"baseline", "common", "design", "outputs", "points", "confidence"}
}

// siblings returns the other commands of cmd's parent that have one of the names.
func siblings(cmd *cobra.Command, names ...string) []*cobra.Command {
	return slices.DeleteFunc(slices.Clone(cmd.Parent().Commands()), func(c *cobra.Command) bool {
		return c == cmd || !slices.Contains(names, c.Name())
	})
}

func nearestFlag(cmd *cobra.Command, name string) string {
	var names []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
	return scenario.Nearest(name, names)
}

// flagOfAnother names the other command that has a flag. If cmd takes a scenario as the other does,
// it repeats the command line with the other command.
func (e *Env) flagOfAnother(cmd, other *cobra.Command, typed, flag string) string {
	if !strings.Contains(cmd.Use, " FILE") {
		return fmt.Sprintf("; --%s is a flag of %s, which starts from a scenario", flag, other.Name())
	}
	words := []string{e.Program}
	position := slices.Index(e.args, cmd.Name())
	for i, word := range e.args {
		if i == position {
			word = other.Name()
		} else if word == "--"+typed || strings.HasPrefix(word, "--"+typed+"=") {
			word = strings.Replace(word, typed, flag, 1)
		}
		words = append(words, asArgument(word))
	}
	return fmt.Sprintf("; --%s is a flag of %s, as in: %s", flag, other.Name(), strings.Join(words, " "))
}

// insteadOfArgument returns the right form of a command that was given an extra argument.
func insteadOfArgument(cmd *cobra.Command, file, extra string) string {
	start := cmd.CommandPath() + " " + asArgument(file)
	if name, _, ok := strings.Cut(extra, "="); ok && cmd.Flags().Lookup("set") != nil {
		if !strings.Contains(name, ".") && !slices.Contains([]string{"seed", "end", "warm_up"}, name) {
			extra = "params." + extra
		}
		return start + " --set " + asArgument(extra)
	}
	if _, err := strconv.Atoi(extra); err == nil && cmd.Flags().Lookup("replications") != nil {
		return start + " --replications " + extra
	}
	if (extra == "on" || extra == "off") && cmd.Flags().Changed("paging") {
		return "write --paging=" + extra
	}
	if _, _, isUnit := units.Read(extra); isUnit && cmd.Flags().NFlag() > 0 {
		return fmt.Sprintf("write a number and its unit without a space, as in 3%s", extra)
	}
	return cmd.UseLine()
}

// noteLists points to sweep where a run was given numbers with commas between them. Two are a
// number with a decimal comma, so that nothing else would tell.
func (e *Env) noteLists(overrides []string) {
	list := regexp.MustCompile(`^params\.[^=]+=-?\d[^,]*,\s*-?\d`)
	for _, override := range overrides {
		if list.MatchString(override) {
			fmt.Fprintf(e.Stderr, "--set takes %s as one value; to compare several, use %s sweep with --vary %s\n",
				asArgument(override), e.Program, asArgument(override))
		}
	}
}
