package command

import (
	"log/slog"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/internal/base/diagnosis"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/run/study"
	"github.com/simnode/simnode/summary"
)

// The engine writes advice without knowing who will read it. It calls the program simnode, and
// names the flags of the command that usually runs it. This file adapts both for the reader.

// usualProgram is the program's name in the texts of the engine and of the help.
const usualProgram = "simnode"

// naming puts the program's name into the commands that a text mentions. The zero value changes
// nothing.
type naming struct {
	program  string
	commands []string
	// mention matches "simnode WORD", and quoted text, which is the user's own.
	mention *regexp.Regexp
}

// nameProgram makes the messages and the help of all commands use the program's name.
func (c *Console) nameProgram(root *cobra.Command) {
	if c.Program == usualProgram {
		return
	}
	c.naming = naming{program: c.Program, mention: regexp.MustCompile(
		`"(?:[^"\\\n]|\\.)*"|(?:^|[\s(\x60'])` + usualProgram + ` (\w[\w./@=-]*)`)}
	for _, cmd := range root.Commands() {
		c.commands = append(c.commands, cmd.Name())
	}
	c.nameInHelp(root)
}

func (n naming) nameInHelp(cmd *cobra.Command) {
	cmd.Short = n.named(cmd.Short)
	cmd.Long = n.named(cmd.Long)
	cmd.Flags().VisitAll(func(f *pflag.Flag) { f.Usage = n.named(f.Usage) })
	for _, sub := range cmd.Commands() {
		n.nameInHelp(sub)
	}
}

// named returns a text in which the commands of simnode are those of this program. The name of the
// product stays, as in "this version of simnode".
func (n naming) named(text string) string {
	if n.mention == nil || !strings.Contains(text, usualProgram+" ") {
		return text
	}
	return n.mention.ReplaceAllStringFunc(text, func(found string) string {
		word := n.mention.FindStringSubmatch(found)[1]
		if !slices.Contains(n.commands, strings.TrimSuffix(word, ".")) {
			return found
		}
		return strings.Replace(found, usualProgram, n.program, 1)
	})
}

// nameInLog applies named to the message of a log record.
func (c *Console) nameInLog(_ []string, a slog.Attr) slog.Attr {
	if a.Key == slog.MessageKey {
		a.Value = slog.StringValue(c.named(a.Value.String()))
	}
	return a
}

// Named returns a text in which the commands of simnode are those of this program.
func (c *Console) Named(text string) string { return c.named(text) }

// lacksFlag reports whether a command is running that has no such flag.
func (c *Console) lacksFlag(name string) bool {
	return c.running != nil && c.running.Flags().Lookup(name) == nil
}

// isOnKubernetes reports whether one of the k8s commands is running.
func (c *Console) isOnKubernetes() bool {
	return c.running != nil && c.running.HasParent() && c.running.Parent().Name() == "k8s"
}

// errorText returns the text of an error, with remedies that the running command can follow.
func (c *Console) errorText(err error) string {
	text := diagnosis.Of(err).Reword(err.Error(), func(r diagnosis.Remedy) string {
		if r.Action == diagnosis.OtherCheckpoint && c.lacksFlag("at") {
			return "after the run's name, write @" + r.Detail
		}
		if r.Action == diagnosis.OtherModel && c.isOnKubernetes() && !c.running.Flags().Changed("build") {
			return r.Text + study.BuildAdvice
		}
		return ""
	})
	return c.withStartOver(text)
}

// warningText returns the line that shows a warning.
func (c *Console) warningText(line string) string {
	return diagnosis.WarningMark + summary.OneLine(c.withStartOver(line))
}

// withStartOver words the mark warning.StartOver for the running command.
func (c *Console) withStartOver(text string) string {
	if c.lacksFlag("fresh") && c.isOnKubernetes() {
		return warning.WithStartOver(text, "start over with k8s run --fresh")
	}
	if c.lacksFlag("fresh") {
		return warning.WithStartOver(text, "start over with run --fresh")
	}
	return text
}
