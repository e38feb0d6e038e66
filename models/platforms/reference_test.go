package platforms_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/simnode/simnode/internal/formats/yamltext"
	"github.com/simnode/simnode/internal/rules/manual"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

func TestReferenceExplainsEveryName(t *testing.T) {
	for _, topic := range manual.Of(platforms.Model()) {
		if topic.Summary == "" || topic.Incomplete {
			t.Errorf("%s has no summary, or cannot be installed", topic.Name)
		}
		if topic.Kind != manual.Other && (!strings.Contains(topic.Example, "is: "+topic.Name) || topic.Author == "" || topic.Version < 1) {
			t.Errorf("%s lacks an example, an author or a version", topic.Name)
		}
		var check func(path string, entries []manual.Entry)
		check = func(path string, entries []manual.Entry) {
			for _, e := range entries {
				if e.Doc == "" {
					t.Errorf("%s.%s has no doc", path, e.Name)
				}
				check(path+"."+e.Name, e.Fields)
			}
		}
		for _, s := range topic.Sections() {
			check(topic.Name, s.Entries)
		}
	}
}

func TestSchemaAcceptsTheExamplesOfPartsAndTheShippedScenarios(t *testing.T) {
	data, err := scenario.Schema([]sim.Model{platforms.Model()})
	if err != nil {
		t.Fatal(err)
	}
	doc, _ := jsonschema.UnmarshalJSON(bytes.NewReader(data))
	c := jsonschema.NewCompiler()
	if err := c.AddResource("scenario.json", doc); err != nil {
		t.Fatal(err)
	}
	schema, texts := c.MustCompile("scenario.json"), map[string]string{}
	for _, part := range platforms.Parts() {
		section := map[bool]string{false: "templates:\n a:\n  parts:", true: "services:"}[part.IsService()]
		texts[part.Name] = "model: platforms\n" + section + "\n   p:" + strings.ReplaceAll("\n"+part.Example, "\n", "\n    ")
	}
	files, _ := filepath.Glob("../../scenarios/*.yaml")
	for _, file := range files {
		if text, _ := os.ReadFile(file); bytes.Contains(text, []byte("model: platforms")) {
			texts[file] = string(text)
		}
	}
	for name, text := range texts {
		var value any
		err := yamltext.Unmarshal([]byte(text), &value)
		if err == nil {
			err = schema.Validate(value)
		}
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
