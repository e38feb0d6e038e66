package platforms_test

import (
	"bytes"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/scenarios"
)

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func yamlBlocks(t *testing.T, page string) [][]byte {
	return codeBlocks(t, page, "yaml")
}

// codeBlocks returns the fenced blocks of one language. The path of the page is relative to docs.
func codeBlocks(t *testing.T, page, language string) (blocks [][]byte) {
	fenced := regexp.MustCompile("(?ms)^```" + language + "\n(.*?)^```$")
	for _, g := range fenced.FindAllSubmatch(readFile(t, "../../docs/"+page), -1) {
		blocks = append(blocks, g[1])
	}
	return blocks
}

func parsedYAML(t *testing.T, text []byte) (tree map[string]any) {
	if err := yaml.Unmarshal(text, &tree); err != nil {
		t.Fatal(err)
	}
	return tree
}

// runWithoutWarnings runs a whole scenario, with the line that names the model.
func runWithoutWarnings(t *testing.T, text []byte) *platformtest.Result {
	t.Helper()
	c := platformtest.New(t, platforms.Model(), strings.Replace(string(text), "model: platforms\n", "", 1))
	if warnings := c.Load().Warnings; warnings != nil {
		t.Error(warnings)
	}
	return c.Run()
}

func TestEveryStepOfTheTutorialRunsAndTheLastIsTheExample(t *testing.T) {
	file := &yaml.Node{Kind: yaml.MappingNode}
	var text []byte
	for step, block := range yamlBlocks(t, "tutorials/yaml.md") {
		addKeys(file, orderedYAML(t, block))
		var err error
		if text, err = yaml.Marshal(file); err != nil {
			t.Fatal(err)
		}
		if r := runWithoutWarnings(t, text); step > 0 && r.Number("found_after.count") == 0 {
			t.Errorf("step %d finds no raft", step+1)
		}
	}
	untitled, _, _ := bytes.Cut(readFile(t, "../../scenarios/rescue.yaml"), []byte("\ntitles:\n"))
	if !reflect.DeepEqual(parsedYAML(t, text), parsedYAML(t, untitled)) {
		t.Errorf("the tutorial ends with\n%s", text)
	}
}

// orderedYAML returns the top node of a text, which keeps the order of keys.
func orderedYAML(t *testing.T, text []byte) *yaml.Node {
	var document yaml.Node
	if err := yaml.Unmarshal(text, &document); err != nil {
		t.Fatal(err)
	}
	return document.Content[0]
}

// valueOf returns the value of a key in a mapping, or nil.
func valueOf(mapping *yaml.Node, key string) *yaml.Node {
	for pair := range slices.Chunk(mapping.Content, 2) {
		if pair[0].Value == key {
			return pair[1]
		}
	}
	return nil
}

// addKeys adds the keys of a step to a file, as the tutorial says to add them.
func addKeys(file, more *yaml.Node) {
	for pair := range slices.Chunk(more.Content, 2) {
		key := pair[0].Value
		switch earlier := valueOf(file, key); {
		case earlier == nil:
			file.Content = append(file.Content, pair...)
		case key == "areas" || key == "templates":
			addKeys(earlier, pair[1])
		default:
			*earlier = *pair[1]
		}
	}
}

func TestTheFirstScenarioOfTheManualRuns(t *testing.T) {
	if runWithoutWarnings(t, yamlBlocks(t, "guides/platforms.md")[0]).Number("found_after.count") == 0 {
		t.Error("no sheep is found")
	}
}

func TestTheScenariosWithCarriersOfTheManualRun(t *testing.T) {
	blocks := yamlBlocks(t, "reference/carriers.md")
	if r := runWithoutWarnings(t, blocks[0]); r.Number("sorties") < 4 {
		t.Error(r.Results)
	}
	runWithoutWarnings(t, blocks[1]).Expect("delivered", 1, 0)
}

func TestTheHelpDeskOfTheManualHasTheWaitsThatItShows(t *testing.T) {
	const page = "guides/tables.md"
	text := strings.TrimPrefix(string(yamlBlocks(t, page)[0]), "model: platforms\n")
	tables := codeBlocks(t, page, "csv")
	r := platformtest.New(t, platforms.Model(), text,
		"demand.csv", string(tables[0]),
		"rota.csv", string(tables[1]),
		"talks.csv", string(tables[2])).Run()
	r.Expect("monday_wait", 0.85, 0.005)
	r.Expect("saturday_wait", 4.6, 0.05)
}

func TestTheScenarioOfTheReadmeRuns(t *testing.T) {
	r := runWithoutWarnings(t, yamlBlocks(t, "../README.md")[0])
	r.Expect("found", 76, 1e-9)
	r.Expect("still_missing", r.Number("platforms.sheep"), 0)
}

func TestTheScenariosWithInputsOfTheManualRun(t *testing.T) {
	for _, block := range yamlBlocks(t, "reference/platform-inputs.md") {
		runWithoutWarnings(t, block)
	}
}

func TestEveryExampleIsShortAndHasAPicture(t *testing.T) {
	page := readFile(t, "../../docs/reference/examples.md")
	for _, e := range scenarios.All() {
		// The titles stand last, and a reader does not need them to understand the model.
		model, _, _ := bytes.Cut(readFile(t, "../../scenarios/"+e.Name+".yaml"), []byte("\ntitles:\n"))
		lines := bytes.Count(model, []byte("\n"))
		if e.Model == "platforms" && (lines > 80 || !bytes.Contains(page, []byte("images/view/"+e.Name+".png"))) {
			t.Errorf("%s has %d lines, or no picture", e.Name, lines)
		}
	}
}

func example(t *testing.T, name string, set ...string) *platformtest.Case {
	return platformtest.Open(t, platforms.Model(), "../../scenarios/"+name+".yaml", set...)
}

func TestTheLifeboatRescuesNoMoreThanItHasFound(t *testing.T) {
	r := example(t, "rescue").Run(16)
	rescued := r.Number("rescued_after.count")
	if rescued == 0 || rescued > r.Number("found_after.count") || rescued+r.Number("platforms.raft") != 5 {
		t.Error(r.Results)
	}
}

func TestTheSurveyReachesItsBaseOnlyThroughTheRelay(t *testing.T) {
	with, without := example(t, "survey").Run(16), example(t, "survey", "params.relays=0").Run()
	if with.Number("share_mapped") < 0.5 || without.Number("share_mapped") != 0 || without.Number("sightings") == 0 {
		t.Error(with.Results, without.Results)
	}
}

func TestThePatrolWarnsOnlyThoseThatAreTooFast(t *testing.T) {
	strict, lax := example(t, "harbour", "end=15 min", "params.limit=5 kt").Run(7), example(t, "harbour", "end=15 min", "params.limit=90 kt").Run()
	if strict.Number("warnings") == 0 || lax.Number("warnings") != 0 || lax.Number("tracked.max") < 10 {
		t.Error(strict.Results, lax.Results)
	}
}
