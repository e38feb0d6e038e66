package refpages

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/simnode/simnode/internal/rules/manual"
)

// Parts returns the page of the built-in parts and services.
func Parts(topics []manual.Topic) string {
	b := newPage("Parts",
		"The built-in parts and services of [platforms](../guides/platforms.md), and the names that scripts can use.\n"+
			"`simnode parts` prints the same reference, including a program's [own parts](../guides/own-parts.md).\n"+
			"A setting is fixed before the run unless its row says that it may vary. "+
			"In that case, the row also shows when it is read.")
	b.WriteString("\n| Name | Kind | Role | Summary |\n|---|---|---|---|\n")
	for _, t := range topics {
		fmt.Fprintf(b, "| [%s](#%[1]s) | %s | %s | %s |\n", t.Name, t.Kind, t.Role, markdownText(t.Summary))
	}
	for _, t := range topics {
		fmt.Fprintf(b, "\n## %s\n", t.Name)
		summary := strings.ToUpper(t.Summary[:1]) + t.Summary[1:] + ". " + t.Origin()
		for _, text := range append([]string{summary}, strings.Split(t.Doc, "\n\n")...) {
			if text != "" {
				fmt.Fprintf(b, "\n%s\n", markdownText(text))
			}
		}
		if t.Example != "" {
			fmt.Fprintf(b, "\n```yaml\n%s\n```\n", t.Example)
		}
		for _, s := range t.Sections() {
			writeSection(b, t, s)
		}
	}
	return b.String()
}

func writeSection(b *strings.Builder, t manual.Topic, s manual.Section) {
	var rows [][3]string
	hasFacts := false
	for i, e := range s.Entries {
		lines := []string{markdownText(e.Doc)}
		var nested func(prefix string, entries []manual.Entry)
		nested = func(prefix string, entries []manual.Entry) {
			for _, n := range entries {
				text := strings.TrimSuffix(" ("+n.Facts()+")", " ()") + strings.TrimSuffix(": "+n.Doc, ": ")
				lines = append(lines, fmt.Sprintf("`%s` %s", prefix+n.Name, markdownText(text)))
				nested(prefix+n.Name+".", n.Fields)
			}
		}
		nested("", e.Arguments)
		if like := t.FieldsLike(&s.Entries[i]); like != "" {
			lines = append(lines, fmt.Sprintf("`%s.*`: the fields listed for `%s`", s.Record, like))
		} else {
			nested(s.Record+".", e.Fields)
		}
		rows = append(rows, [3]string{cmp.Or(e.Call, e.Name), markdownText(e.Facts()), strings.Join(lines, "<br>")})
		hasFacts = hasFacts || e.Facts() != ""
	}
	if hasFacts {
		fmt.Fprintf(b, "\n| %s | Value | Meaning |\n|---|---|---|\n", s.Title)
	} else {
		fmt.Fprintf(b, "\n| %s | Meaning |\n|---|---|\n", s.Title)
	}
	for _, row := range rows {
		fmt.Fprintf(b, "| `%s` | ", row[0])
		if hasFacts {
			fmt.Fprintf(b, "%s | ", row[1])
		}
		fmt.Fprintf(b, "%s |\n", row[2])
	}
}
