package api

import (
	"context"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/formats/asrun"
)

// withScenario is a backend whose results consist of the scenario as it ran.
type withScenario struct{ *fake }

func (withScenario) Results(context.Context, string) (Results, error) {
	return Results{Files: []File{{asrun.Scenario, 1}, {asrun.Inputs, 2}}}, nil
}

func TestResultsListTheScenarioForEveryClient(t *testing.T) {
	f := newFake()
	config := openConfig(f)
	config.Backend = withScenario{f}
	_, address := serve(t, config)
	for _, agent := range []string{"simnode", "curl/8", "connect-go/1.21.1 (go1.26)"} {
		_, text, _ := ask(t, "POST", "http://"+address+"/simnode.v1.Cluster/Results", `{"job": "job-1"}`,
			"Content-Type", "application/json", "User-Agent", agent)
		if !strings.Contains(text, asrun.Scenario) || !strings.Contains(text, asrun.Inputs) {
			t.Errorf("%s gets %s", agent, text)
		}
	}
}
