package scenario

import (
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/scenario/internal/yamltree"
	"github.com/simnode/simnode/sim"
)

// titlesKey is the section that says how results are shown.
const titlesKey = "titles"

func titleKeys() []string { return []string{"title", "unit", "doc", "rank", "better"} }

func betterChoices() []string {
	return []string{string(sim.LowerIsBetter), string(sim.HigherIsBetter), string(sim.NeitherIsBetter)}
}

// modelOwns reports whether the model has a section of its own with this key.
func (l *loader) modelOwns(key string) bool {
	r := l.reader()
	return r != nil && slices.Contains(r.Sections(), key)
}

func (l *loader) readTitles() {
	if l.modelOwns(titlesKey) {
		return
	}
	for _, e := range l.section(titlesKey).Entries {
		l.scenario.Titles = append(l.scenario.Titles, l.readResultTitle(e.Key, e.Value))
	}
}

// nameYearlyUnits turns a unit such as "hours per run" into "hours a year" if that is true of all runs.
func (l *loader) nameYearlyUnits() {
	varied := l.root.Present("sweep").Present("vary")
	isYear := sim.Time(364*sim.Day) <= l.end && l.end <= sim.Time(366*sim.Day)
	endVaries := varied.Get("end") != nil || l.varies("end")
	if !isYear || endVaries || l.root.Get("warm_up") != nil {
		return
	}
	for i, t := range l.scenario.Titles {
		if amount, isTotal := strings.CutSuffix(t.Unit, "per run"); isTotal {
			l.scenario.Titles[i].Unit = amount + "a year"
		}
	}
}

func (l *loader) readResultTitle(result string, n *node) sim.ResultTitle {
	// Expressions write a label as wait.of(red).mean, and messages an element as stations[0].
	dotted := strings.NewReplacer(".of(", ".of.", ")", "")
	path := join(titlesKey, result)
	if strings.Contains(result, ".of(") {
		result = dotted.Replace(result)
	}
	t := sim.ResultTitle{Result: strings.Join(splitPath(result), ".")}
	if n.Kind == yamltree.Scalar {
		t.Title = n.Text
		return t
	}
	if n.Kind != yamltree.Mapping {
		l.add(n.At, path, faultf("write, for example, {title: Mean wait, rank: 1}",
			"expected a title or a mapping, not %v", n.Kind))
		return t
	}
	for _, e := range n.Entries {
		at := join(path, e.Key)
		switch e.Key {
		case "title":
			t.Title, _ = l.text(e, at)
		case "unit":
			t.Unit, _ = l.text(e, at)
		case "doc":
			t.Doc, _ = l.text(e, at)
		case "rank":
			t.Rank = l.readRank(e, at)
		case "better":
			t.Better = l.readBetter(e, at)
		default:
			help := choiceHelp(e.Key, "keys", titleKeys())
			if e.Value.Kind == yamltree.Null {
				help = "between { and }, put quotes around a text that contains a comma"
			}
			l.add(e.At, path, faultf(help, "unknown key %s", quote(e.Key)))
		}
	}
	return t
}

func (t *tree) readRank(e *entry, path string) int {
	text, ok := t.text(e, path)
	rank, err := strconv.Atoi(text)
	if ok && (err != nil || rank < 1) {
		t.add(e.Value.At, path, faultf("expected a whole number, with 1 for the first answer",
			"%s is not a rank", quote(text)))
	}
	return rank
}

func (t *tree) readBetter(e *entry, path string) sim.Better {
	text, ok := t.text(e, path)
	if ok && !slices.Contains(betterChoices(), text) {
		t.add(e.Value.At, path, faultf("write lower, higher or neither",
			"%s does not say which values are better", quote(text)))
	}
	return sim.Better(text)
}

// titleSteps splits the path of an override below titles. The path of the result is one key.
func titleSteps(path string) []string {
	for _, key := range titleKeys() {
		if result, ok := strings.CutSuffix(path, "."+key); ok {
			return []string{titlesKey, result, key}
		}
	}
	return []string{titlesKey, path}
}

func titlesSchema() object {
	text := func(doc string) object { return object{"type": scalarTypes(), "description": doc} }
	full := object{
		"type":                 "object",
		"additionalProperties": false,
		"properties": object{
			"title": text("A few words that are shown in place of the result's path."),
			"unit":  text("The unit of a result that has none. The value is not converted."),
			"doc":   text("A sentence that says what the result means."),
			"rank": object{"type": "integer", "minimum": 1,
				"description": "The result's place among the answers, with 1 for the first."},
			"better": object{"type": "string", "enum": betterChoices(),
				"description": "Which values are better. A sweep then marks its best alternative."},
		},
	}
	return object{
		"type":                 []string{"object", "null"},
		"description":          "How results are shown, by paths such as wait.mean. Titles change no result.",
		"additionalProperties": object{"anyOf": []any{text("The title alone."), full}},
	}
}
