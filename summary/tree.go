package summary

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/numeral"
	"github.com/simnode/simnode/internal/base/resultpath"
)

// shownEntries is the number of entries of a list or map that the text shows. The JSON has all.
const shownEntries = 12

// wholeGroup is the size up to which a group of named results, such as those of roads, is not cut.
const wholeGroup = 24

// printTree prints decoded JSON, with map keys sorted. Labels get one line each.
func printTree(b *bytes.Buffer, indent string, m map[string]any, labels bool) {
	keys := numeral.SortedKeys(m)
	shown := len(keys)
	if labels || shown > wholeGroup {
		shown = min(shown, shownEntries)
	}
	width := 0
	for _, k := range keys[:shown] {
		if _, section := m[k].(map[string]any); !section || labels {
			width = max(width, len(oneLine(k)))
		}
	}
	for i, k := range keys {
		if i == shown {
			fmt.Fprintf(b, "%s... %d more\n", indent, len(keys)-i)
			return
		}
		if sub, ok := m[k].(map[string]any); ok && len(sub) > 0 && !labels {
			fmt.Fprintf(b, "%s%s\n", indent, oneLine(k))
			printTree(b, indent+"  ", sub, k == resultpath.ByLabel)
			continue
		}
		fmt.Fprintf(b, "%s%-*s  %s\n", indent, width, oneLine(k), oneLine(inline(m[k])))
	}
}

// inline formats a value on one line.
func inline(v any) string {
	switch v := v.(type) {
	case nil:
		return "-"
	case json.Number:
		return number(v)
	case []any:
		var parts []string
		for i, x := range v {
			if i == shownEntries {
				parts = append(parts, fmt.Sprintf("... %d more", len(v)-i))
				break
			}
			parts = append(parts, inline(x))
		}
		return strings.Join(parts, ", ")
	case map[string]any:
		var parts []string
		for _, k := range numeral.SortedKeys(v) {
			parts = append(parts, k+" "+inline(v[k]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	return fmt.Sprint(v)
}

// number formats an integer in full, and any other number with six significant digits.
func number(n json.Number) string {
	if whole, err := n.Int64(); err == nil {
		return strconv.FormatInt(whole, 10) // JSON has a -0
	}
	f, err := n.Float64()
	if err != nil {
		return n.String()
	}
	return strconv.FormatFloat(f, 'g', 6, 64)
}
