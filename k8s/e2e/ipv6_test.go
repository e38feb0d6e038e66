//go:build linux

package e2e

import (
	"context"
	"encoding/base64"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/simnode/simnode/k8s"
)

// The cluster has only IPv4, so two network namespaces stand in for the pods. The processes get the
// arguments, the variables and the Secret that the chart gives a pod.
//
//simnode:norace it needs a real Kubernetes, whose pods run another build
func TestRanksWithOnlyIPv6(t *testing.T) {
	program := os.Getenv("SIMNODE_E2E_PROGRAM")
	if _, err := exec.LookPath("ip"); err != nil || program == "" || os.Getuid() != 0 {
		t.Skip("needs root, iproute2 and SIMNODE_E2E_PROGRAM: see .ci/kubernetes")
	}
	t.Parallel()
	s, dir := &space{T: t}, t.TempDir()
	ip := func(format string, args ...any) {
		if out, err := exec.Command("ip", strings.Fields(fmt.Sprintf(format, args...))...).CombinedOutput(); err != nil {
			t.Fatalf("ip %s: %v\n%s", format, err, out)
		}
	}
	hosts := []string{fmt.Sprint("simnode-v6a-", os.Getpid()), fmt.Sprint("simnode-v6b-", os.Getpid())}
	for _, host := range hosts {
		ip("netns add %s", host)
		t.Cleanup(func() { ip("netns delete %s", host) })
	}
	ip("link add eth0 netns %s type veth peer eth0 netns %s", hosts[0], hosts[1])
	for i, host := range hosts {
		ip("-n %s address add fd00::%d/64 dev eth0 nodad", host, i+1)
		ip("-n %s link set eth0 up", host)
		ip("-n %s link set lo up", host)
	}

	objects, err := k8s.Release{Name: "six", Values: map[string]any{"ranks": 2, "workers": 1, "scenario": map[string]any{"builtin": "queue-network"}}}.Objects()
	s.must("", err)
	for _, o := range objects {
		data, _ := o["data"].(map[string]any)
		for name, text := range data {
			content, _ := base64.StdEncoding.DecodeString(text.(string))
			s.must("", os.WriteFile(filepath.Join(dir, name), content, 0o600))
		}
	}
	container := k8s.Get(objects[len(objects)-1], "spec.template.spec.containers").([]any)[0].(map[string]any)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	var ranks sync.WaitGroup
	// The first pod starts before the Service's name leads anywhere, so it has no route to go by.
	for i, join := range []string{"[::1]", "[fd00::1]"} {
		place := strings.NewReplacer("$(SIMNODE_POD_IP)", fmt.Sprint("fd00::", i+1), "six:7374", join+":7374", "/secret", dir, "/store", dir, "/data", t.TempDir())
		cmd := exec.CommandContext(ctx, "ip", "netns", "exec", hosts[i], program)
		for _, arg := range container["args"].([]any) {
			cmd.Args = append(cmd.Args, place.Replace(arg.(string)))
		}
		cmd.Env = []string{fmt.Sprint("SIMNODE_NAME=six-", i), "SIMNODE_TERMINATION_LOG=" + filepath.Join(dir, "end")}
		for _, v := range container["env"].([]any) {
			if v := v.(map[string]any); v["value"] != nil {
				cmd.Env = append(cmd.Env, place.Replace(fmt.Sprint(v["name"], "=", v["value"])))
			}
		}
		ranks.Go(func() {
			log, err := cmd.CombinedOutput()
			if own := fmt.Sprintf("[fd00::%d]:7374", i+1); err != nil || !strings.Contains(string(log), own) || strings.Contains(string(log), "127.0.0.1") {
				t.Errorf("rank %d should be at %s: %v\n%s", i, own, err, log)
				cancel()
			}
		})
	}
	ranks.Wait()
	s.sameResults(filepath.Join(dir, "six", "results"), s.local("run", "queue-network"))
}
