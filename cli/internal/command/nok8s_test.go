//go:build nok8s

package command

import (
	"strings"
	"testing"
)

//simnode:race
func TestTagNok8sRefusesTheK8sCommands(t *testing.T) {
	for _, line := range []string{"k8s", "k8s --help", "k8s render --shape cluster", "k8s pack town.yaml --out town.simnode"} {
		r := simnode(t.Context(), strings.Fields(line)...)
		if r.code != BadUsage || r.stdout != "" || !strings.Contains(r.stderr, "left out of this program by the build tag nok8s: rebuild") {
			t.Errorf("%s: %+v", line, r)
		}
	}
	if r := simnode(t.Context(), "--help"); !strings.Contains(r.stdout, "left out by the build tag nok8s") {
		t.Errorf("the help does not name the tag: %+v", r)
	}
}
