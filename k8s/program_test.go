package k8s

import (
	"fmt"
	"strings"
	"testing"
)

func withValues(name string, assignments ...string) Release {
	r := fromFile("testdata/values/" + name + ".yaml")
	for _, a := range assignments {
		Merge(r.Values, must(ParseValue(a)))
	}
	return r
}

func TestPodsArePinnedToAStoredProgramAndItsArchitectures(t *testing.T) {
	t.Parallel()
	a, b := strings.Repeat("a", 64), strings.Repeat("b", 64)
	amd64, arm64 := "program.sha256.amd64="+a, "program.sha256.arm64="+b

	job := byID(must(withValues("sweep", "program.name=shop", arm64).Objects()))["Job/sim"]
	want := "[k8s run-stored-program shop arm64=/store/sim/results/" + b + " -- sweep "
	if got := fmt.Sprint(container(job)["args"]); !strings.HasPrefix(got, want) {
		t.Errorf("the arguments are %s, want %s...", got, want)
	}
	wantJSON(t, job, "spec.template.spec.nodeSelector", `{"kubernetes.io/arch":"arm64"}`)

	job = byID(must(withValues("sweep", amd64, arm64).Objects()))["Job/sim"]
	wantJSON(t, job, "spec.template.spec.nodeSelector", "null")

	for want, r := range map[string]Release{
		"needs a store":      withValues("cluster", amd64),
		"not built for them": withValues("run", amd64, "nodeSelector={kubernetes.io/arch: arm64}"),
		"64 hexadecimal":     withValues("run", "program.sha256.amd64=abc"),
	} {
		if _, err := r.Objects(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
