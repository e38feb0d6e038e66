//go:build linux && !nok8s

package command

import (
	"strings"
	"testing"
)

func TestK8sRenderAdvisesOnPaging(t *testing.T) {
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: bulky\nend: 1 s\nparams: {entities: 60000}\n"})
	const notice, annotation = "in each pod, the run may be killed", "simnode.io/memory-advice"
	for flags, want := range map[string]string{
		"--memory 32Mi":          notice + "|" + annotation + "|--paging would keep 30.7 MB",
		"--memory 32Mi --paging": "--paging=on|--data=/data|name: data, emptyDir: {}",
		"--memory 8Gi":           "--data=/data",
		"--paging-dir /mnt":      "a pod pages to its volume /data",
	} {
		cmd, stdout, stderr := process(t, dir, nil, strings.Fields("k8s render s.yaml --ranks 2 "+flags)...)
		_ = cmd.Run() // the texts show how it has ended
		got := stderr.String() + stdout.String()
		for part := range strings.SplitSeq(want, "|") {
			if !strings.Contains(got, part) {
				t.Errorf("%s: %q is missing from %s", flags, part, got)
			}
		}
		if !strings.Contains(want, notice) && (strings.Contains(got, notice) || strings.Contains(got, annotation)) {
			t.Errorf("%s: needless advice in %s", flags, got)
		}
	}
}
