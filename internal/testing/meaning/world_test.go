package meaning

import (
	_ "embed"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
)

//go:embed testdata/kits.txt
var kits string

// tree is a mapping of a scenario, whose texts have the marks of writing_test.go.
type tree = map[string]any

// world is a random scenario of one minute. Its template "subject" has one platform, to which the
// checks add what they test.
type world struct {
	seed uint64
	rand *rand.Rand
	// traits holds the kind of space, the names of the kits, and what their texts mark with @.
	traits map[string]bool
	// lat and lon are the middle of a world on the earth.
	lat, lon float64
	// start is an index into starts.
	start int
	// scenario has the keys of all kits, including those that no scenario has.
	scenario tree
	// script is what the subject does at fixed times, in their order.
	script []action
	// origin is where the subject starts.
	origin string
}

type action struct {
	at float64
	do string
}

func drawWorld(seed uint64) (*world, error) {
	r := rand.New(rand.NewPCG(seed, 0))
	w := &world{seed: seed, rand: r, scenario: tree{}, start: r.IntN(len(starts()))}
	w.lat = w.between(-75, 75)
	w.lon = w.between(-170, 170)
	w.traits = map[string]bool{
		pick(r, "plane", "plane", "earth", "earth", "torus"): true,
		"high": r.IntN(2) == 0,
	}
	for _, kit := range strings.Split(kits, "\n--- ")[1:] {
		if err := w.offer(kit); err != nil {
			return nil, err
		}
	}
	actions := w.texts("actions")
	for range r.IntN(8) {
		// Later kits have the rarer actions.
		i := max(r.IntN(len(actions)), r.IntN(len(actions)))
		w.script = append(w.script, action{w.between(1, 57), actions[i]})
	}
	slices.SortFunc(w.script, func(a, b action) int { return int(1e9 * (a.at - b.at)) })
	w.origin = w.expand("SPOT")
	return w, nil
}

// offer adds a kit to the world, if the world draws it and has the traits that it needs.
func (w *world) offer(kit string) error {
	header, body, _ := strings.Cut(kit, "\n")
	words := strings.Fields(header)
	chance, err := strconv.ParseFloat(words[1], 64)
	if err != nil || w.rand.Float64() >= chance || !w.has(words[2:]...) {
		return err
	}
	w.traits[words[0]] = true
	var text strings.Builder
	kept := false
	for line := range strings.Lines(body) {
		needs := ""
		if line[0] == '[' {
			needs, line, _ = strings.Cut(line[1:], "]")
		}
		if line[0] == '?' {
			kept = w.rand.IntN(3) == 0
		}
		rest := strings.TrimLeft(line, "?+")
		if w.has(strings.Fields(needs)...) && (kept || rest == line) {
			text.WriteString(w.expand(rest))
		}
	}
	var piece tree
	if err := yaml.Unmarshal([]byte(text.String()), &piece); err != nil {
		return fmt.Errorf("kit %s: %w", words[0], err)
	}
	w.scenario = merged(w.scenario, piece)
	return nil
}

// has reports whether the world has all traits, and none of those that begin with "!".
func (w *world) has(traits ...string) bool {
	for _, trait := range traits {
		name, isNegated := strings.CutPrefix(trait, "!")
		if w.traits[name] == isNegated {
			return false
		}
	}
	return true
}

var toDraw = regexp.MustCompile(`\$([A-Z])\((\S+) ([-\d.]+)\)|SPOT| @\w+`)

// expand makes the choices and draws the numbers of a pattern.
func (w *world) expand(pattern string) string {
	for strings.Contains(pattern, "<<") {
		from := strings.LastIndex(pattern, "<<")
		choices, rest, _ := strings.Cut(pattern[from+2:], ">>")
		pattern = pattern[:from] + pick(w.rand, strings.Split(choices, "|")...) + rest
	}
	return toDraw.ReplaceAllStringFunc(pattern, func(match string) string {
		if trait, ok := strings.CutPrefix(match, " @"); ok {
			w.traits[trait] = true
			return ""
		}
		if match == "SPOT" {
			return w.spot()
		}
		bounds := numbersIn(match[3 : len(match)-1])
		return fmt.Sprintf("%s(%.7g)", match[:2], w.between(bounds[0], bounds[1]))
	})
}

func (w *world) spot() string {
	height := 0.0
	if w.has("high") {
		height = w.between(0, 900)
	}
	return fmt.Sprintf("$POINT(%.1f %.1f %.1f)", w.between(-3e3, 3e3), w.between(-3e3, 3e3), height)
}

func (w *world) between(low, high float64) float64 { return low + (high-low)*w.rand.Float64() }

func pick[T any](r *rand.Rand, among ...T) T { return among[r.IntN(len(among))] }

func numbersIn(text string) (numbers []float64) {
	for word := range strings.FieldsSeq(text) {
		x, err := strconv.ParseFloat(word, 64)
		if err != nil {
			panic(err)
		}
		numbers = append(numbers, x)
	}
	return numbers
}

// branch returns the mapping at a path of keys, or nil.
func branch(t tree, path ...string) tree {
	for _, key := range path {
		t, _ = t[key].(tree)
	}
	return t
}

// texts returns the list at a path of keys.
func (w *world) texts(path ...string) (list []string) {
	last := len(path) - 1
	items, _ := branch(w.scenario, path[:last]...)[path[last]].([]any)
	for _, item := range items {
		list = append(list, item.(string))
	}
	return list
}

// merged returns a with the keys of b. It merges mappings and joins lists, and changes neither.
func merged(a, b tree) tree {
	all := make(tree, len(a)+len(b))
	for key, value := range a {
		all[key] = value
	}
	for key, value := range b {
		switch added := value.(type) {
		case tree:
			all[key] = merged(branch(a, key), added)
		case []any:
			list, _ := a[key].([]any)
			all[key] = slices.Concat(list, added)
		default:
			all[key] = value
		}
	}
	return all
}
