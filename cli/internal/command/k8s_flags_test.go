//go:build !nok8s

package command

import (
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

// podArgs returns the command line of the first pod in manifests.
func podArgs(t *testing.T, manifests string) (args []string) {
	t.Helper()
	list := regexp.MustCompile(`(?m)^ +args:\n((?: +- .*\n| *\n)+)`).FindStringSubmatch(manifests)
	if list == nil {
		t.Fatalf("there are no arguments in:\n%s", manifests)
	}
	for _, m := range regexp.MustCompile(`(?m)^ +- (.*)$`).FindAllStringSubmatch(list[1], -1) {
		if text, err := strconv.Unquote(m[1]); err == nil {
			m[1] = text
		}
		args = append(args, strings.Replace(m[1], "$(JOB_COMPLETION_INDEX)", "0", 1))
	}
	return args
}

// reachingPods returns examples of the flags of run and of sweep that concern the pods. After " > "
// follows the start of what a pod gets, unless that is the flag itself.
func reachingPods(inputs string) map[string][]string {
	both := []string{"--seed=7", "--end=1h", "--set=title=x", "--regions=2", "--workers=2", "--resume",
		"--inputs=" + inputs + " > --set=inputs="}
	return map[string][]string{
		"run": slices.Concat(both, []string{
			"--pace=2", "--stretch=4", "--record=raw", "--sync=conservative", "--balance=off", "--grace=7s",
			"--checkpoint-every=auto", "--checkpoint-every-sim=1min", "--mtbf=3h", "--keep=5",
			"--keep-every=2", "--paging > --paging=on", "--tracks= > --set=record.tracks=[]",
			"--profile > --set=record.profile=true",
			"--agents=none > --set=record.agents=none", "--agent-sample=1% > --set=record.agent_sample=1%",
		}),
		"sweep": slices.Concat(both, []string{
			"--replications=3", "--vary=params.carts=1,2", "--yes", "--lost-after=5m", "--grace=7s",
		}),
	}
}

func TestFlagsOfRunAndSweepReachThePods(t *testing.T) {
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"inputs.csv": "time,entity,right\n50 ms,cart,yes\n"})
	for command, examples := range reachingPods(filepath.Join(dir, "inputs.csv")) {
		render := []string{"k8s", "render", "cartpole", "--value=security.enabled=false"}
		for _, example := range examples {
			flag, _, _ := strings.Cut(example, " > ")
			render = append(render, flag)
		}
		args := podArgs(t, succeeds(t, render...))
		for _, example := range examples {
			forms := strings.Split(example, " > ")
			want := forms[len(forms)-1]
			if !slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, want) }) {
				t.Errorf("%s: the pods do not get %s: %q", command, want, args)
			}
		}
		_, root := programNamed("simnode")
		cmd, flags, err := root.Find(args)
		if err == nil {
			err = cmd.ParseFlags(flags)
		}
		if err != nil {
			t.Errorf("%s: the pods refuse %q: %v", command, args, err)
		}
	}
}

func TestEveryFlagOfRunAndSweepWorksOnKubernetesOrIsExplained(t *testing.T) {
	t.Parallel()
	// The tests of forks and of k8s run cover these.
	ofTheClient := []string{"from", "fresh", "full", "no-progress", "out", "output", "runs-csv", "strict"}
	_, root := programNamed("simnode")
	for command, examples := range reachingPods("") {
		cmd, _, _ := root.Find([]string{command})
		cmd.Flags().VisitAll(func(flag *pflag.Flag) {
			isExample := func(example string) bool {
				return regexp.MustCompile(`^--` + flag.Name + `($|[= ])`).MatchString(example)
			}
			isTested := slices.ContainsFunc(examples, isExample) || slices.Contains(ofTheClient, flag.Name)
			for _, verb := range []string{"run", "render"} {
				k8s, _, _ := root.Find([]string{"k8s", verb})
				if k8s.Flags().Lookup(flag.Name) != nil && isTested {
					continue
				}
				err := k8s.ParseFlags([]string{"--" + flag.Name + "=1"})
				if err != nil {
					err = k8s.FlagErrorFunc()(k8s, err)
				}
				if err == nil || !strings.Contains(err.Error(), "has no --"+flag.Name+": ") {
					t.Errorf("k8s %s with --%s of %s gives %v: add the flag to reachingPods, or its reason "+
						"to whyLacking", verb, flag.Name, command, err)
				}
			}
		})
	}
	r := simnode(t.Context(), "k8s", "render", "phold", "--nodes", "2")
	if want := "use --ranks"; r.code != BadUsage || !strings.Contains(r.stderr, want) {
		t.Errorf("got exit %d and %q, want %d and %q", r.code, r.stderr, BadUsage, want)
	}
}
