package models_test

import (
	"encoding/json"
	"flag"
	"os"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/scenarios"
)

var describe = flag.Bool("describe", false, "store the descriptions of the built-in scenarios again")

// Checkpoints are read by name, so renaming even a private field of a state would refuse the stored
// runs of users.
func TestBuiltInModelsFitTheirStoredDescriptions(t *testing.T) {
	const file = "testdata/descriptions.json"
	stored := map[string]*schema.Description{}
	if !*describe {
		tier.Full(t)
		data, _ := os.ReadFile(file)
		if err := json.Unmarshal(data, &stored); err != nil {
			t.Fatal(file, err)
		}
	}
	for _, example := range scenarios.All() {
		o := scenario.Options{Models: models.All()}
		// These overrides give the entities that the stored runs of releases have.
		if example.Name == "emergency" || example.Name == "dispatch" {
			o.Set = []string{"lookahead=100 ms"}
		}
		if example.Name == "city" {
			o.Set = []string{"params.mornings=10", "services.city.until_gap=0", "services.city.statistics=last"}
		}
		s, err := scenario.Load(example.Name, o)
		if err != nil {
			t.Fatal(err)
		}
		now := schema.Of(s.Program)
		if *describe {
			stored[example.Name] = now
		}
		if stored[example.Name] == nil {
			t.Errorf("%s is new: run this test with -describe", example.Name)
		} else if _, err := schema.Compare(stored[example.Name], now); err != nil {
			t.Errorf("%s: %v\nIf only the scenario has changed, run this test with -describe.", example.Name, err)
		}
	}
	if *describe {
		data, _ := json.MarshalIndent(stored, "", " ")
		if err := os.WriteFile(file, append(data, '\n'), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
