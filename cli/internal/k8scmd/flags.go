//go:build !nok8s

package k8scmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/simnode/simnode/cli/internal/command"
	"github.com/simnode/simnode/k8s"
)

// extraArgsKey is the value of the chart that holds further arguments of the pods. A flag needs no
// value of its own in order to reach them.
const extraArgsKey = "extraArgs"

// addArgs appends to the command line of a release's pods.
func addArgs(values map[string]any, args ...string) {
	all, _ := k8s.Get(values, extraArgsKey).([]any)
	for _, arg := range args {
		all = append(all, arg)
	}
	k8s.Set(values, extraArgsKey, all)
}

// addSharedFlags adds the flags of run and sweep that have no value in the chart, and makes the
// command explain those that it lacks.
func (e *env) addSharedFlags(cmd *cobra.Command, f *k8sFlags) {
	command.AddRecordShorthands(cmd.Flags())
	f.design.AddForPods(cmd.Flags())
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		name := strings.TrimPrefix(err.Error(), "unknown flag: --")
		if strings.HasPrefix(name, "unknown shorthand flag: 'o'") {
			name = "output"
		}
		if why := whyLacking(name, cmd.Name()); why != "" {
			return fmt.Errorf("k8s %s has no --%s: %s", cmd.Name(), name, why)
		}
		return cmd.Parent().FlagErrorFunc()(cmd, err)
	})
}

// whyLacking says why k8s run or k8s render lacks a flag of run or sweep, and what to do instead.
// It returns "" for any other flag.
func whyLacking(flag, verb string) string {
	switch flag {
	case "data", "archive":
		return "a run always keeps its checkpoints in the job's store: omit the flag, or choose the " +
			"store with --claim or --store"
	case "paging-dir":
		return "a pod pages to its volume /data: omit the flag, or mount another disk with the values " +
			"extraVolumes and extraVolumeMounts, and add --value extraArgs=[--paging-dir=DIR]"
	case "nodes":
		return "the processes of a run are pods: use --ranks"
	case "part", "merge":
		return "each pod runs a part, and one of them merges: set their number with --parts"
	case "fork-id", "fork-store", "fork-rules", "fork-note":
		return "it gives that flag to the pods itself: use --from"
	case "health":
		return "the pods always answer the probes of Kubernetes, on port 7375: omit the flag"
	case "only":
		return "one run of a sweep gives the same row on any machine: use simnode sweep --only here"
	case "repeat-as-run":
		return "the results are fetched with an as-run.yaml: to repeat a run, pass that file to " +
			"simnode sweep --only"
	case "view", "paused":
		return "the pods' ports are not reachable from here: use simnode run --view, or fetch a " +
			"checkpoint with simnode k8s checkpoint and continue it with simnode resume --view"
	case "participant", "feed", "emit", "hla", "dis", "insecure":
		return "a Job has no lasting address for other programs: start a standing cluster with simnode " +
			"k8s render --shape cluster, and use simnode submit --participant and simnode feed"
	case "cpuprofile":
		return "the file would be lost with its pod: use --profile, or simnode run --cpuprofile here"
	case "scaling":
		return "it measures one worker on one machine: use simnode run --scaling here"
	}
	if verb == "render" {
		return whyRenderLacks(flag)
	}
	if flag == "progress-json" {
		return "the pods report their progress as text: a program can poll simnode k8s status --output json"
	}
	return ""
}

func whyRenderLacks(flag string) string {
	switch flag {
	case "out", "output", "full", "strict", "runs-csv":
		return "it only prints manifests: once the job is done, use simnode k8s results --" + flag
	case "no-progress", "progress-json":
		return "it only prints manifests: simnode k8s status shows how far the job has come"
	case "fresh":
		return "a pod that replaces another would start over too: remove the earlier work with " +
			"simnode k8s delete first, or choose another --path"
	}
	return ""
}
