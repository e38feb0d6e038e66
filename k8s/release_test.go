package k8s

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/cluster/certs"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/usage"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func matrix() []string {
	return append(must(filepath.Glob("testdata/values/*.yaml")), "testdata/operator.yaml")
}

func fromFile(file string) Release {
	return Release{Name: "sim", Namespace: "lab", Values: must(ParseValues(must(os.ReadFile(file))))}
}

// byID indexes objects by "Kind/name".
func byID(objects []map[string]any) map[string]map[string]any {
	index := map[string]map[string]any{}
	for _, o := range objects {
		index[fmt.Sprint(o["kind"], "/", Get(o, "metadata.name"))] = o
	}
	return index
}

func rendered(name string) map[string]map[string]any {
	return byID(must(fromFile("testdata/values/" + name + ".yaml").Objects()))
}

func container(workload map[string]any) map[string]any {
	return Get(workload, "spec.template.spec.containers").([]any)[0].(map[string]any)
}

func wantJSON(t *testing.T, o map[string]any, key, want string) {
	t.Helper()
	if got := string(must(json.Marshal(Get(o, key)))); got != want {
		t.Errorf("%s is %s, want %s", key, got, want)
	}
}

func TestObjectsOfEachShape(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"run":             "PersistentVolumeClaim PodDisruptionBudget NetworkPolicy Secret Service Job",
		"run-one-rank":    "PersistentVolumeClaim Service Job",
		"run-s3":          "NetworkPolicy Service Job",
		"sweep":           "PersistentVolumeClaim NetworkPolicy Job",
		"cluster":         "PodDisruptionBudget NetworkPolicy Secret Service Service StatefulSet",
		"cluster-archive": "PersistentVolumeClaim PodDisruptionBudget NetworkPolicy Service Service StatefulSet",
	} {
		var kinds []string
		for _, o := range must(fromFile("testdata/values/" + name + ".yaml").Objects()) {
			kinds = append(kinds, o["kind"].(string))
		}
		if got := strings.Join(kinds, " "); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestEveryRenderingKeepsTheConventions(t *testing.T) {
	t.Parallel()
	for _, file := range matrix() {
		t.Run(filepath.Base(file), func(t *testing.T) {
			r := fromFile(file)
			objects := must(r.Objects())
			workload := objects[len(objects)-1]
			pod := Get(workload, "spec.template").(map[string]any)
			for _, o := range append(objects, pod) {
				wantJSON(t, o, `metadata.labels.app\.kubernetes\.io/name`, `"simnode"`)
				wantJSON(t, o, `metadata.labels.app\.kubernetes\.io/instance`, `"sim"`)
				wantJSON(t, o, `metadata.labels.app\.kubernetes\.io/component`, fmt.Sprintf("%q", cmp.Or(r.Values["shape"], "run")))
			}
			wantJSON(t, pod, "spec.automountServiceAccountToken", "false")
			wantJSON(t, pod, "spec.securityContext.runAsNonRoot", "true")
			wantJSON(t, pod, "spec.securityContext.seccompProfile.type", `"RuntimeDefault"`)
			wantJSON(t, pod, "spec.terminationGracePeriodSeconds", fmt.Sprint(must(r.AllValues())["graceSeconds"].(int64)+15))
			wantJSON(t, container(workload), "securityContext", `{"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]},"readOnlyRootFilesystem":true}`)
		})
	}
}

func TestCommandLines(t *testing.T) {
	t.Parallel()
	const (
		node   = " --cluster-name=sim --join=sim:7374 --bind=0.0.0.0:7374 --api=0.0.0.0:7373 --data=/data"
		keys   = " --gossip-key-file=/secret/gossip.key --tokens=/secret/tokens"
		query  = "?region=eu-west-1&endpoint=http://minio:9000"
		health = " --health=0.0.0.0:7375"
	)
	for name, want := range map[string]string{
		"run-one-rank": "node --job=/store/inputs/town.simnode --out=/store/sim/results --seed=0 --expect=1" + node +
			" --grace=30s --archive=/store/sim/checkpoints --insecure",
		"run-s3": "node --job=s3://bucket/runs/inputs/town.simnode" + query + " --out=s3://bucket/runs/sim/results" + query + " --expect=3" + node +
			" --grace=30s --archive=s3://bucket/runs/sim/checkpoints" + query + keys,
		"run-everything": "node --job=/scenario/town.simnode --end=6 h --out=/store/team/town/results --regions=1024 --seed=18446744073709551615" +
			" --balance=every=30s --keep=5 --keep-every=1000000 --pace=0.5 --record=raw --sync=conservative --checkpoint-every=1m --checkpoint-every-sim=1 h --expect=100" +
			node + " --grace=100s --archive=/store/team/town/checkpoints" + keys + " --workers=8",
		"sweep-s3": "sweep s3://inputs/queue.simnode?region=eu-west-1 --part=$(JOB_COMPLETION_INDEX) --merge --grace=30s --out=s3://bucket/sim/results" +
			" --seed=7 --replications=1000000 --vary=params.servers=1,2,3 --yes=true --workers=2",
		"cluster":         "node --expect=3" + node + " --grace=30s" + keys,
		"cluster-archive": "node --expect=3" + node + " --grace=30s --archive=/store/sim/checkpoints --insecure",
	} {
		objects := must(fromFile("testdata/values/" + name + ".yaml").Objects())
		if got := strings.TrimSpace(fmt.Sprintln(container(objects[len(objects)-1])["args"].([]any)...)); got != want+health {
			t.Errorf("%s:\n got %s\nwant %s", name, got, want+health)
		}
	}
}

func TestJobSettings(t *testing.T) {
	t.Parallel()
	run := rendered("run-everything")
	for key, want := range map[string]string{
		"spec.completions": "100", "spec.parallelism": "100", "spec.suspend": "true", "spec.backoffLimitPerIndex": "0", "spec.ttlSecondsAfterFinished": "0",
		`metadata.labels.kueue\.x-k8s\.io/queue-name`: `"batch"`, `metadata.annotations.simnode\.io/results`: `"/store/team/town/results"`,
		"spec.podFailurePolicy.rules": `[{"action":"Ignore","onPodConditions":[{"status":"True","type":"DisruptionTarget"}]},` +
			`{"action":"Ignore","onExitCodes":{"containerName":"simnode","operator":"In","values":[75]}},` +
			`{"action":"FailJob","onExitCodes":{"containerName":"simnode","operator":"In","values":[1,2,130]}},` +
			`{"action":"Count","onExitCodes":{"containerName":"simnode","operator":"NotIn","values":[0]}},` +
			`{"action":"FailIndex","onExitCodes":{"operator":"In","values":[137,143]}}]`,
		"spec.maxFailedIndexes": "0",
	} {
		wantJSON(t, run["Job/sim"], key, want)
	}
	pod := string(must(json.Marshal(Get(run["Job/sim"], "spec.template.spec"))))
	for _, want := range []string{
		`"priorityClassName":"low"`, `"schedulerName":"gang"`, `"tolerations":[{"effect":"NoExecute","key":"spot"`, `"topologyKey":"topology.kubernetes.io/zone"`,
		`{"path":"/healthz","port":"health"}`, `{"path":"/readyz","port":"health"}`, `"startupProbe"`, `"livenessProbe"`, `"automountServiceAccountToken":false`,
	} {
		if !strings.Contains(pod, want) {
			t.Errorf("no %s in %s", want, pod)
		}
	}
	wantJSON(t, run["PodDisruptionBudget/sim"], "spec.minAvailable", "99")
	for key, want := range map[string]string{"completions": "200", "parallelism": "10", "backoffLimitPerIndex": "4", "maxFailedIndexes": "199", "suspend": "null"} {
		wantJSON(t, rendered("sweep-s3")["Job/sim"], "spec."+key, want)
	}
}

func TestNodesAreToldTheirAddress(t *testing.T) {
	t.Parallel()
	const own = `{"name":"SIMNODE_POD_IP","valueFrom":{"fieldRef":{"fieldPath":"status.podIP"}}},{"name":"SIMNODE_ADVERTISE","value":"[$(SIMNODE_POD_IP)]:7374"}`
	for assignment, want := range map[string]string{
		"workers=2": own,
		"extraEnv=[{name: SIMNODE_ADVERTISE, value: mine}]": `{"name":"SIMNODE_ADVERTISE","value":"mine"}`,
	} {
		for _, name := range []string{"run", "run-one-rank", "cluster", "cluster-archive"} {
			r := fromFile("testdata/values/" + name + ".yaml")
			Merge(r.Values, must(ParseValue(assignment)))
			objects := must(r.Objects())
			env := string(must(json.Marshal(container(objects[len(objects)-1])["env"])))
			if !strings.Contains(env, want) || strings.Count(env, "SIMNODE_ADVERTISE") != 1 {
				t.Errorf("%s with %s: %s", name, assignment, env)
			}
		}
	}
}

func TestPodsOfAClusterNameTheStepsOfAnUpgrade(t *testing.T) {
	t.Parallel()
	r := fromFile("testdata/values/cluster.yaml")
	Merge(r.Values, must(ParseValue("podAnnotations={own: kept}")))
	set := byID(must(r.Objects()))["StatefulSet/sim"]
	annotations := fmt.Sprint(Get(set, "spec.template.metadata.annotations"))
	for _, want := range []string{
		"own:kept",
		"kubectl -n lab delete pod -l app.kubernetes.io/instance=sim\n",
		"kubectl -n lab rollout undo statefulset/sim\n",
	} {
		if !strings.Contains(annotations, want) {
			t.Errorf("%q is not in %s", want, annotations)
		}
	}
}

func TestTextStaysText(t *testing.T) {
	t.Parallel()
	r := fromFile("testdata/values/run-text.yaml")
	objects := must(r.Objects())
	job := objects[len(objects)-1]
	if args := container(job)["args"].([]any); !slices.Contains(args, any("--set=title=$$(HOME) $$$$ {{ x }}: #'\"\n- --insecure")) {
		t.Errorf("arguments: %q", args)
	}
	if got := Get(job, "spec.template.metadata.annotations"); !reflect.DeepEqual(got, r.Values["podAnnotations"]) {
		t.Errorf("annotations: %q", got)
	}
	scenario := objects[slices.IndexFunc(objects, func(o map[string]any) bool { return o["kind"] == "ConfigMap" })]
	want := map[string]any{"scenario": Get(r.Values, "scenario.text"), "file-0": "x,y\n1,2", "file-1": ""}
	if !reflect.DeepEqual(scenario["data"], want) {
		t.Errorf("got %q, want %q", scenario["data"], want)
	}
	Set(r.Values, "scenario.files.no", "changed")
	if id := fmt.Sprint("ConfigMap/", Get(scenario, "metadata.name")); byID(must(r.Objects()))[id] != nil {
		t.Errorf("another scenario would replace %s under a running Job", id)
	}
}

func TestCertificateServesRanksAndClients(t *testing.T) {
	t.Parallel()
	data := rendered("cluster")["Secret/sim"]["data"].(map[string]any)
	file := func(key string) []byte { return must(base64.StdEncoding.DecodeString(data[key].(string))) }
	pair, roots := must(tls.X509KeyPair(file("tls.crt"), file("tls.key"))), x509.NewCertPool()
	roots.AppendCertsFromPEM(file("ca.crt"))
	if err := cmp.Or(certs.Verify(pair, roots, x509.ExtKeyUsageClientAuth), certs.Verify(pair, roots, x509.ExtKeyUsageServerAuth)); err != nil {
		t.Error(err)
	}
	if valid := pair.Leaf.NotAfter.Sub(pair.Leaf.NotBefore); valid >= 825*24*time.Hour || valid < certs.NodeValidity {
		t.Errorf("the certificate is valid for %v; Safari accepts 825 days", valid)
	}
	for _, host := range []string{"sim-0", "sim-63", "sim", "sim-api.lab", "sim-api.lab.svc.cluster.local", "localhost", "127.0.0.1"} {
		if err := pair.Leaf.VerifyHostname(host); err != nil {
			t.Error(err)
		}
	}
	if key := must(base64.StdEncoding.DecodeString(string(file("gossip.key")))); len(key) != 32 {
		t.Errorf("the gossip key has %d bytes", len(key))
	}
	if want := fmt.Sprintf("operate %s\nread %s\n", file("operate-token"), file("read-token")); string(file("tokens")) != want {
		t.Errorf("tokens: %q", file("tokens"))
	}
}

func TestBadValuesAreRefused(t *testing.T) {
	t.Parallel()
	for assignments, want := range map[string]string{
		"rank=2":                                           `value rank: unknown key; did you mean "ranks"?`,
		"resources.limit.cpu=2":                            `value resources.limit: unknown key; did you mean "limits"?`,
		"ranks=0":                                          "value ranks: minimum",
		"ranks=two":                                        "value ranks: got string, want integer",
		"storage=null":                                     "value storage: must not be null",
		"storage.path=../x":                                "expected a relative path",
		"resources.limits.memory=8GB":                      `value resources.limits.memory: "8GB" is not valid; expected a quantity`,
		"scenario.set=[x]":                                 "expected path=value",
		"scenario.seed=18446744073709551615":               "value scenario.seed: maximum",
		"scenario.builtin=":                                "set exactly one of",
		"scenario.text=x":                                  "set exactly one of",
		"scenario.files.a=x":                               "tables of scenario.text",
		"shape=cluster":                                    "takes no scenario",
		`labels.app\.kubernetes\.io/name=x`:                "the chart sets",
		"shape=sweep monitoring.podMonitor=true":           "serve no metrics",
		"storage.url=s3://b storage.existingClaim=c":       "not both",
		"scenario.builtin= shape=cluster cluster.expect=4": "would never start",
		`scenario.builtin= scenario.text=x scenario.files.\.\./a=x`: "is not below",
	} {
		r := fromFile("testdata/values/run.yaml")
		for _, a := range strings.Fields(assignments) {
			Merge(r.Values, must(ParseValue(a)))
		}
		if _, err := r.Render(); !usage.Is(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", assignments, err, want)
		}
	}
	for _, names := range [][2]string{{"", ""}, {"1st", ""}, {"a\nb", ""}, {strings.Repeat("a", 53), ""}, {"a", "Lab"}} {
		r := fromFile("testdata/values/run.yaml")
		r.Name, r.Namespace = names[0], names[1]
		if _, err := r.Render(); !usage.Is(err) || !strings.Contains(err.Error(), "is not a valid") {
			t.Errorf("%q: %v", names, err)
		}
	}
}

func TestHelmRendersTheSameObjects(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	if _, err := exec.LookPath("helm"); err != nil {
		t.Skip("helm is not installed")
	}
	helm := func(args ...string) string {
		cmd, stderr := exec.CommandContext(t.Context(), "helm", args...), new(strings.Builder)
		cmd.Stderr = stderr
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%v: %v\n%s%s", cmd, err, out, stderr)
		}
		return string(out)
	}
	helm("lint", "--strict", "chart", "--values", "testdata/values/run-everything.yaml")
	for _, file := range matrix() {
		var objects []map[string]any
		stream := "\n" + helm("template", "sim", "chart", "--namespace", "lab", "--values", file)
		for _, text := range strings.Split(strings.ReplaceAll(stream, "managed-by: Helm", "managed-by: simnode"), "\n---\n")[1:] {
			objects = append(objects, must(fromYAML(text)))
		}
		want, got := byID(objects), byID(must(fromFile(file).Objects()))
		delete(want["Secret/sim"], "data")
		delete(got["Secret/sim"], "data")
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s:\n got %v\nwant %v", file, got, want)
		}
	}
}
