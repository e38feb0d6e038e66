package moduletest

import (
	"bytes"
	"os"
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
	cloud      = `aws|Azure|cloud\.google|googleapis|google\.golang\.org/(api|grpc)|opentelemetry.io/otel/sdk`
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
		archives = cloud + `|simnode/internal/(archive|saved)$`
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

// Libraries for clouds easily bring these along.
func TestProgramNeedsNoGRPCOrTracer(t *testing.T) {
	tier.Full(t)
	const heavy = `^(google\.golang\.org/grpc|go\.opentelemetry\.io/otel/sdk)`
	if found := dependenciesMatching(t, "./cmd/simnode", "", heavy); len(found) > 0 {
		t.Errorf("the program depends on %v", found)
	}
}

// A package compiles each generic type that it can reach through the fields and methods of the
// types it uses, private ones too. Package cli reaches nearly all of simnode's types.
//
//simnode:norace it only runs the go command
func TestImportersDoNotCompileTheGenericTypesOfLibraries(t *testing.T) {
	tier.Full(t)
	file, err := exec.Command("go", "list", "-export", "-f", "{{.Export}}", "./cli").Output()
	if err != nil {
		t.Fatal(err)
	}
	compiled, err := os.ReadFile(string(bytes.TrimSpace(file)))
	if err != nil {
		t.Fatal(err)
	}
	// A method of a generic type has a symbol such as example.com/library.(*Type[int]).Method.
	method := regexp.MustCompile(`[\w./-]+\.\(\*\w+\[`)
	ofLibrary := regexp.MustCompile(`\w\.(com|org|dev|io|net)/`)
	found := map[string]bool{}
	for _, symbol := range method.FindAllString(string(compiled), -1) {
		if ofLibrary.MatchString(symbol) && !strings.Contains(symbol, "simnode/simnode/") {
			found[symbol] = true
		}
	}
	for symbol := range found {
		t.Errorf("package cli compiles %s...]): name that type in no field or method that importers reach", symbol)
	}
}

func TestProgramsHaveTheTimeZonesThatAnImageLacks(t *testing.T) {
	tier.Full(t)
	for _, pkg := range []string{"./cli", "./cli/light"} {
		if len(dependenciesMatching(t, pkg, "", `^time/tzdata$`)) == 0 {
			t.Errorf("%s does not embed the time zones", pkg)
		}
	}
}
