package command

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// withOwnParts lets a model replace an earlier one of its name that is made of parts, so that a
// program can append platforms.Model(own...) to the built-in models.
func withOwnParts(models []sim.Model) (list []sim.Model) {
	for _, m := range models {
		if i := slices.IndexFunc(list, func(o sim.Model) bool { return o.Name == m.Name && manual.Has(o) }); i >= 0 {
			list[i] = m
		} else {
			list = append(list, m)
		}
	}
	return list
}

func (e *Env) partsCommand() *cobra.Command {
	var format *Word
	var model string
	cmd := &cobra.Command{
		Use:   "parts [NAME] [flags]",
		Short: "List the parts and services of platforms, or describe one",
		Long: `Lists the parts and services from which a scenario can assemble platforms, and topics such as the keys of
rules. With NAME, describes one: its settings, and the attributes, functions, commands and events for rules.`,
		Args: AtMostOneName,
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			topics, err := e.topics(model)
			if len(args) > 0 || err != nil {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return topicNames(topics), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: e.WrapRun(func(_ *cobra.Command, args []string) error {
			topics, err := e.topics(model)
			if err == nil && len(args) == 1 {
				topics, err = findTopics(topics, args[0])
			}
			switch {
			case err != nil:
				return err
			case format.Text == "json":
				return e.PrintJSON(map[string]any{"parts": topics})
			case len(args) == 0:
				return e.listTopics(topics)
			}
			var texts []string
			for _, t := range topics {
				texts = append(texts, e.topicText(t))
			}
			return e.Printf("%s", strings.Join(texts, "\n"))
		}),
	}
	cmd.Flags().StringVar(&model, "model", "", "the `NAME` of the model, if the program has several that are made of parts")
	format = FormatFlag(cmd)
	return cmd
}

// topics returns the manual of a model, or without a name that of the first one made of parts.
func (e *Env) topics(model string) ([]manual.Topic, error) {
	if model == "" {
		if i := slices.IndexFunc(e.Models, manual.Has); i >= 0 {
			return manual.Of(e.Models[i]), nil
		}
		return nil, usage.Errorf("this program has no model that is made of parts: pass platforms.Model() to Main")
	}
	m, err := e.findModel(model)
	if err != nil {
		return nil, err
	}
	if !manual.Has(m) {
		return nil, usage.Errorf("model %s is not made of parts: see %s models %[1]s", m.Name, e.Program)
	}
	return manual.Of(m), nil
}

func topicNames(topics []manual.Topic) (names []string) {
	for _, t := range topics {
		names = append(names, t.Name)
	}
	return names
}

// findTopics returns the topics of a name, which a part and a service may share.
func findTopics(all []manual.Topic, name string) ([]manual.Topic, error) {
	var found []manual.Topic
	var related []string
	for _, t := range all {
		has := func(s manual.Section) bool {
			return slices.ContainsFunc(s.Entries, func(e manual.Entry) bool { return e.Name == name })
		}
		if t.Name == name {
			found = append(found, t)
		} else if (name != "" && t.Role == name) || slices.ContainsFunc(t.Sections(), has) {
			related = append(related, t.Name)
		}
	}
	switch {
	case found != nil:
		return found, nil
	case related != nil:
		return nil, usage.Errorf("%q is not a part, service or topic, but is described under: %s", name, strings.Join(related, ", "))
	}
	names := topicNames(all)
	return nil, usage.Errorf("unknown part %q: %savailable parts, services and topics: %s", name, spelling.DidYouMean(name, names), strings.Join(names, ", "))
}

func (e *Env) listTopics(topics []manual.Topic) error {
	w := tabwriter.NewWriter(e.Stdout, 0, 0, 2, ' ', 0)
	for i, t := range topics {
		heading := "\tROLE\tVERSION\tAUTHOR"
		row := fmt.Sprintf("\t%s\t%d\t%s", cmp.Or(t.Role, "-"), t.Version, cmp.Or(t.Author, "-"))
		if t.Kind == manual.Other {
			heading, row = "", ""
		}
		if i == 0 || t.Kind != topics[i-1].Kind {
			if i > 0 {
				fmt.Fprintln(w)
			}
			fmt.Fprintf(w, "%s%s\tSUMMARY\n", strings.ToUpper(t.Kind), heading)
		}
		fmt.Fprintf(w, "%s%s\t%s\n", t.Name, row, t.Summary)
	}
	fmt.Fprintf(w, "\n%s parts NAME describes one.\n", e.Program)
	return w.Flush()
}

func (e *Env) topicText(t manual.Topic) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s\n", t.Name, t.Summary)
	for _, text := range append(strings.Split(t.Doc, "\n\n"), t.Origin()) {
		if text != "" {
			fmt.Fprintf(&b, "\n%s\n", wrap(text, "", lineWidth))
		}
	}
	if t.Example != "" {
		fmt.Fprintf(&b, "\nExample\n  %s\n", strings.ReplaceAll(t.Example, "\n", "\n  "))
	}
	for _, s := range t.Sections() {
		fmt.Fprintf(&b, "\n%s\n", s.Title)
		for i := range s.Entries {
			writeEntry(&b, t, &s.Entries[i], s.Record)
		}
	}
	if t.Incomplete {
		fmt.Fprintf(&b, "\nThis list may be incomplete, because installation failed. "+
			"To see why, run %s validate on a scenario that uses it.\n", e.Program)
	}
	if t.Kind == manual.Part {
		fmt.Fprintf(&b, "\nFor what all parts have in common, see %s parts every-part.\n", e.Program)
	}
	return b.String()
}

func writeEntry(b *strings.Builder, t manual.Topic, e *manual.Entry, record string) {
	line := func(indent, text string) {
		fmt.Fprintf(b, "%s\n", strings.ReplaceAll(wrap(text, indent, lineWidth), "\n", "\n  "))
	}
	heading := func(name string, e manual.Entry) string {
		if facts := e.Facts(); facts != "" {
			return name + " (" + facts + ")"
		}
		return name
	}
	const within = "      "
	var nested func(prefix string, entries []manual.Entry)
	nested = func(prefix string, entries []manual.Entry) {
		for _, n := range entries {
			line(within, strings.TrimSuffix(heading(prefix+n.Name, n)+": "+n.Doc, ": "))
			nested(prefix+n.Name+".", n.Fields)
		}
	}
	line("  ", heading(cmp.Or(e.Call, e.Name), *e))
	if e.Doc != "" {
		fmt.Fprintf(b, "%s\n", wrap(e.Doc, within, lineWidth))
	}
	nested("", e.Arguments)
	if like := t.FieldsLike(e); like != "" {
		line(within, record+".*: the fields listed for "+like)
	} else {
		nested(record+".", e.Fields)
	}
}
