package simnode_test

import (
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// These patterns match the import paths of heavy libraries.
const (
	kubernetes = `k8s(\.io|/|$)|Masterminds|jsonschema`
	cloud      = `gocloud|aws|Azure|cloud\.google|googleapis|google\.golang\.org/(api|grpc)|opentelemetry.io/otel/sdk`
)

// dependenciesMatching returns the packages that pkg needs, with the given build tags, whose import
// paths match pattern.
func dependenciesMatching(t *testing.T, pkg, tags, pattern string) []string {
	t.Helper()
	out, err := exec.Command("go", "list", "-deps", "-tags="+tags, pkg).Output()
	if err != nil {
		t.Fatal(err)
	}
	re := regexp.MustCompile(pattern)
	return slices.DeleteFunc(strings.Fields(string(out)), func(path string) bool { return !re.MatchString(path) })
}

func TestProgramNeedsNoLinearAlgebra(t *testing.T) {
	tier.Full(t)
	if found := dependenciesMatching(t, "./cmd/simnode", "", `^gonum\.org/v1/gonum/(lapack|blas|mat)(/|$)`); len(found) > 0 {
		t.Errorf("the program depends on %v", found)
	}
}

func TestModelsAndTheirTestsLinkNothingHeavy(t *testing.T) {
	tier.Full(t)
	const (
		archives = cloud + `|simnode/(archive|saved)$`
		extras   = kubernetes + `|simnode/(chaos|cli/internal/gateway/(hla|dis))(/|$)|simnode/simnode$`
	)
	for pkg, pattern := range map[string]string{
		"./simtest":        archives + "|" + extras,
		"./models/...":     archives + "|" + extras,
		"./cli/light":      extras,
		"./examples/flock": extras,
		"./examples/tide":  extras,
	} {
		if found := dependenciesMatching(t, pkg, "", pattern); len(found) > 0 {
			t.Errorf("%s depends on %v", pkg, found)
		}
	}
}

func TestBuildTagsLeaveOutTheirLibraries(t *testing.T) {
	tier.Full(t)
	for _, c := range []struct {
		tags              string
		kubernetes, cloud bool
	}{
		{"", true, true},
		{"nok8s", false, true},
		{"nocloud", true, false},
		{"nok8s,nocloud", false, false},
	} {
		for pattern, want := range map[string]bool{kubernetes: c.kubernetes, cloud: c.cloud} {
			if found := dependenciesMatching(t, "./cli", c.tags, pattern); (len(found) > 0) != want {
				t.Errorf("with tags %q, the dependencies of cli that match %s are %v", c.tags, pattern, found)
			}
		}
	}
}
