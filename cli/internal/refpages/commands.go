package refpages

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Commands returns the page with the help of all commands, in the order of their groups.
func Commands(root *cobra.Command) string {
	b := newPage("Commands", "`simnode COMMAND --help` prints the same text as this page.")
	writeHelp(b, root.Long)
	var listed []*cobra.Command
	for _, group := range root.Groups() {
		var rows [][]string
		for _, c := range root.Commands() {
			if c.GroupID == group.ID {
				link := fmt.Sprintf("[%s](#simnode-%[1]s)", c.Name())
				rows = append(rows, []string{link, markdownText(c.Short)})
				listed = append(listed, c)
			}
		}
		writeTable(b, rows, "Command", strings.TrimSuffix(group.Title, ":"))
	}
	for _, c := range listed {
		writeCommand(b, c, "##")
	}
	return b.String()
}

func writeCommand(b *strings.Builder, c *cobra.Command, heading string) {
	if c.Hidden {
		return
	}
	fmt.Fprintf(b, "\n%s %s\n", heading, c.CommandPath())
	writeCode(b, "", c.UseLine())
	writeHelp(b, cmp.Or(c.Long, c.Short+"."))
	if c.Example != "" {
		writeCode(b, "", c.Example)
	}
	var rows [][]string
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			rows = append(rows, flagRow(f))
		}
	})
	writeTable(b, rows, "Flag", "Meaning")
	for _, sub := range c.Commands() {
		writeCommand(b, sub, "###")
	}
}

// flagRow splits a flag's line of the help into the flag and its meaning.
func flagRow(f *pflag.Flag) []string {
	alone := pflag.NewFlagSet("", pflag.ContinueOnError)
	alone.AddFlag(f)
	flag, meaning, _ := strings.Cut(strings.TrimSpace(alone.FlagUsages()), "  ")
	flag = strings.TrimSuffix(flag, "[=true|false]")
	return []string{"`" + strings.ReplaceAll(flag, "|", `\|`) + "`", markdownText(meaning)}
}

// writeHelp writes a help text. A paragraph with indented lines keeps its layout.
func writeHelp(b *strings.Builder, text string) {
	for paragraph := range strings.SplitSeq(text, "\n\n") {
		if strings.Contains("\n"+paragraph, "\n  ") {
			writeCode(b, "", paragraph)
		} else {
			fmt.Fprintf(b, "\n%s\n", markdownText(paragraph))
		}
	}
}
