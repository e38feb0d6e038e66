package k8s

import (
	"encoding/json"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/formats/yamltext"
)

// fromYAML decodes a mapping into plain values.
func fromYAML(text string) (map[string]any, error) {
	var m map[string]any
	if err := yamltext.Unmarshal([]byte(text), &m); err != nil {
		return nil, err
	}
	return plain(m)
}

// plain returns a copy of m that holds only JSON types, with integers as int64.
func plain(m map[string]any) (map[string]any, error) {
	data, err := json.Marshal(m)
	if err != nil {
		return nil, err
	}
	var c map[string]any
	if err := json.Unmarshal(data, &c); err != nil || c == nil {
		return map[string]any{}, err
	}
	wholeNumbers(c)
	return c, nil
}

func wholeNumbers(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for key := range v {
			v[key] = wholeNumbers(v[key])
		}
	case []any:
		for i := range v {
			v[i] = wholeNumbers(v[i])
		}
	case float64:
		if v == math.Trunc(v) && math.Abs(v) <= 1<<53 {
			return int64(v)
		}
	}
	return v
}

// toYAML formats plain values in block style. It quotes all strings except simple words, because
// Kubernetes reads YAML 1.1, which treats more strings as numbers and booleans than the YAML
// library does.
func toYAML(v any) string {
	word := regexp.MustCompile(`^[A-Za-z][A-Za-z0-9./_-]*$`)
	reserved := []string{"y", "yes", "n", "no", "true", "false", "on", "off", "null"}
	return block(v, func(text string) string {
		if word.MatchString(text) && !slices.Contains(reserved, strings.ToLower(text)) {
			return text
		}
		return strconv.Quote(text)
	})
}

func block(v any, quote func(string) string) string {
	var lines []string
	indented := func(v any) string { return strings.ReplaceAll(block(v, quote), "\n", "\n  ") }
	switch v := v.(type) {
	case string:
		return quote(v)
	case []any:
		for _, item := range v {
			lines = append(lines, "- "+indented(item))
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			m, _ := v[key].(map[string]any)
			list, _ := v[key].([]any)
			gap := " "
			if len(m)+len(list) > 0 {
				gap = "\n  "
			}
			lines = append(lines, quote(key)+":"+gap+indented(v[key]))
		}
	}
	if lines == nil {
		data, _ := json.Marshal(v) // a number, a boolean, null, [] or {}
		return string(data)
	}
	return strings.Join(lines, "\n")
}
