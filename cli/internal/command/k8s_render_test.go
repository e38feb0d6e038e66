//go:build !nok8s

package command

import (
	"encoding/base64"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// inConfigMap extracts the bundle from manifests into a file, and returns its path.
func inConfigMap(t *testing.T, manifests string) string {
	t.Helper()
	_, text, _ := strings.Cut(manifests, "binaryData:\n  scenario: \"")
	text, _, _ = strings.Cut(text, `"`)
	data, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(tempDirWith(t, map[string]string{"s.simnode": string(data)}), "s.simnode")
}

func TestK8sRenderTurnsFlagsIntoManifests(t *testing.T) {
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"2 My_Town.yaml": "model: probe\n", "many.yaml": "model: probe\nsweep: {replications: 4}\n",
		"values.yaml": "ranks: 7\nimage: from-file\nstorage: {size: 1Gi}\n"})
	town, many := filepath.Join(dir, "2 My_Town.yaml"), filepath.Join(dir, "many.yaml")
	for _, c := range []struct{ args, want []string }{
		{[]string{town, "--ranks", "4", "--grace", "1.5s", "--seed", "0", "--keep", "5", "--cpu", "2", "--memory", "1Gi", "-n", "lab"},
			[]string{`name: "sim-2-my-town"`, `namespace: "lab"`, "completions: 4", "--grace=2s", "Seconds: 17", "--seed=0", "--keep=5", `cpu: "2"`, `memory: "1Gi"`}},
		{[]string{town, "--values", filepath.Join(dir, "values.yaml"), "--image", "from-flag", "--value", "storage.size=2Gi"},
			[]string{"completions: 7", `image: "from-flag"`, `storage: "2Gi"`}},
		{[]string{many, "--parts", "9", "--parallelism", "2", "--claim", "c", "--path", "p"},
			[]string{"- sweep", "completions: 9", "parallelism: 2", `claimName: "c"`, "--out=/store/p/results"}},
		{[]string{many, "--once"}, []string{"--job=/scenario/many.simnode"}},
		{[]string{town, "--tracks", "kml"}, []string{"--set=record.tracks=[kml]"}},
		{[]string{town, "--replications", "3", "--store", "s3://b?region=r", "--packed-at", "in/t.simnode"},
			[]string{"- sweep", "--replications=3", `"s3://b/in/t.simnode?region=r"`}},
		{[]string{town, "--store", "gs://b/p", "--packed-at", "azblob://c/t.simnode"}, []string{"--job=azblob://c/t.simnode", "--archive=gs://b/p/"}},
		{[]string{town, "--store", "azblob://c?storage_account=a", "--packed-at", "gs://b/t.simnode"}, []string{"--job=gs://b/t.simnode", "/results?storage_account=a"}},
		{[]string{"--shape", "cluster", "--secret", "keys"}, []string{"kind: StatefulSet", `secretName: "keys"`}},
	} {
		out := succeeds(t, append([]string{"k8s", "render"}, c.args...)...)
		for _, want := range c.want {
			if !strings.Contains(out, want) {
				t.Errorf("%v: %q is missing", c.args, want)
			}
		}
	}
}

func TestEverySettingReachesThePods(t *testing.T) {
	t.Parallel()
	file, _ := probeFile(t, "")
	render := []string{"k8s", "render", file}
	values, flags := everySetting()
	var byName []string
	for name, text := range values {
		byName = append(byName, fmt.Sprintf("--value=run.settings.%s=%q", name, text))
	}
	for _, given := range [][]string{flags, byName} {
		manifests := succeeds(t, slices.Concat(render, given)...)
		for _, flag := range flags {
			if got := strings.Count(manifests, flag); got != 1 {
				t.Errorf("with %q, a pod gets %s %d times, want once", given, flag, got)
			}
		}
	}
	r := simnode(t.Context(), append(render, "--value=run.settings.snyc=auto")...)
	if want := `"snyc": unknown`; r.code != BadUsage || !strings.Contains(r.stderr, want) {
		t.Errorf("got exit %d and %q, want %d and %q", r.code, r.stderr, BadUsage, want)
	}
}

func TestK8sRenderAndPackRefuse(t *testing.T) {
	t.Parallel()
	file, _ := probeFile(t, "")
	for args, want := range map[string]string{
		"render":                                      "needs a scenario",
		"render FILE --set params.nothing=1":          "params.nothing",
		"render FILE --value scenario.end=soon":       "soon",
		"render FILE --shape cluster":                 "takes no scenario",
		"render FILE --once --from base":              "--from does not apply to a run",
		"render FILE --from base":                     "add --upload",
		"render FILE --replications 2 --profile":      "--profile does not apply to a sweep",
		"render FILE --replications 2 --lost-after 0": "at least 1s",
		"render FILE --parts 2":                       "--parts does not apply to a run",
		"render FILE --replications 2 --ranks 2":      "use --parts",
		"render FILE --once --replications 2":         "omit --once",
		"render FILE --once --shape sweep":            "use only one",
		"render FILE --checkpoint-every none":         "long interval",
		"render FILE --name Town":                     "is not a valid release name",
		"render FILE --memory 512m":                   "expected a size",
		"render FILE --cpu lots":                      "expected a quantity",
		"render FILE --store /mnt":                    "expected s3://BUCKET",
		"render FILE --value ranks":                   "expected key=value",
		"render FILE --value ranks=[":                 "not YAML",
		"render FILE --value scenario.builtin=phold":  "exactly one",
		"render FILE --values FILE":                   "value model: unknown key",
		"pack FILE --out FILE":                        "ends in .simnode",
		"rendre":                                      `did you mean "render"?`,
	} {
		words := strings.Fields("k8s " + args)
		for i := range words {
			words[i] = strings.ReplaceAll(words[i], "FILE", file)
		}
		if r := simnode(t.Context(), words...); r.code != BadUsage || r.stdout != "" || !strings.Contains(r.stderr, want) {
			t.Errorf("%s: exit code %d, %q; want %q", args, r.code, r.stderr, want)
		}
	}
}

func TestK8sRenderSaysWhenTheCertificateNeedsANamespace(t *testing.T) {
	t.Parallel()
	for flags, needs := range map[string]bool{"": true, "-n lab": false, "--secret keys": false} {
		r := simnode(t.Context(), strings.Fields("k8s render --shape cluster --name sim "+flags)...)
		if r.code != Done || strings.Contains(r.stderr, "sim-api.NAMESPACE.svc") != needs {
			t.Errorf("%q: exit code %d, %q", flags, r.code, r.stderr)
		}
	}
}

func TestK8sRenderSaysWhatToDoWithLargeScenarios(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	if r := simnode(t.Context(), "k8s", "render", "airspace-us"); r.code != Done || r.stderr != "" || len(r.stdout) > 256<<10 {
		t.Errorf("airspace-us: exit code %d, %d bytes, %q", r.code, len(r.stdout), r.stderr)
	}
	const maxClientSide, maxInConfigMap = 188 << 10, 1000 << 10
	for size, want := range map[int]string{maxClientSide: "--server-side", maxInConfigMap: "k8s pack"} {
		noise := make([]byte, size)
		_, _ = rand.NewChaCha8([32]byte{}).Read(noise)
		comment := regexp.MustCompile(".{1,70}").ReplaceAllString(base64.StdEncoding.EncodeToString(noise), "#C $0\n")
		dir := tempDirWith(t, map[string]string{"s.yaml": "model: life\nend: 1 s\nparams: {pattern: p.rle}\n", "p.rle": comment + "x = 3, y = 1\n3o!\n"})
		r := simnode(t.Context(), "k8s", "render", filepath.Join(dir, "s.yaml"))
		if !strings.Contains(r.stderr, want) || (r.code == Done) != (size == maxClientSide) {
			t.Errorf("%d bytes: exit code %d, %q; want %q", size, r.code, r.stderr, want)
		}
	}
}

func TestRenderedScenarioGivesTheResultsOfItsSource(t *testing.T) {
	t.Parallel()
	dir := tempDirWith(t, map[string]string{"s.yaml": "model: life\nend: 5 s\nparams: {pattern: a.rle}\n",
		"a.rle": "x = 3, y = 1\n3o!\n", "b.rle": "x = 3, y = 3\nb2o$2o$bo!\n"})
	file := filepath.Join(dir, "s.yaml")
	set := "--set=params.pattern=b.rle"
	vary := "--vary=params.pattern=a.rle,b.rle"
	table := func(file string) string {
		out := t.TempDir()
		succeeds(t, "sweep", file, vary, "--replications=2", "--workers=1", "--out", out)
		return read(t, filepath.Join(out, "points.csv"))
	}
	wantDigest, wantTable := digestOfRun(t, file, set), table(file)
	run := inConfigMap(t, succeeds(t, "k8s", "render", file, "--value", "scenario.set=[params.pattern=b.rle]"))
	sweep := inConfigMap(t, succeeds(t, "k8s", "render", file, vary))
	if err := os.RemoveAll(dir); err != nil {
		t.Fatal(err)
	}
	if got := digestOfRun(t, run, set); got != wantDigest {
		t.Errorf("digest %s, want %s", got, wantDigest)
	}
	if got := table(sweep); got != wantTable {
		t.Errorf("got\n%swant\n%s", got, wantTable)
	}
	if r := simnode(t.Context(), "validate", run); r.code != BadUsage || !strings.Contains(r.stderr, "--set and --vary that it was packed with") {
		t.Errorf("without --set: exit code %d, %q", r.code, r.stderr)
	}
}

//simnode:norace the race stage leaves out the k8s commands, and its server is a mock
func TestPackedScenarioInAnObjectStore(t *testing.T) {
	t.Parallel()
	var objects sync.Map
	objects.Store("/bucket/text.simnode", []byte("model: probe\n"))
	store := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut {
			data, _ := io.ReadAll(r.Body)
			objects.Store(r.URL.Path, data)
		} else if data, ok := objects.Load(r.URL.Path); ok {
			_, _ = w.Write(data.([]byte))
		} else {
			http.Error(w, "<Error><Code>NoSuchKey</Code></Error>", http.StatusNotFound)
		}
	}))
	defer store.Close()
	url := func(name string) string { return fmt.Sprintf("s3://bucket/%s.simnode?endpoint=%s", name, store.URL) }
	file, _ := probeFile(t, "sweep: {replications: 2}\n")
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"k8s", "pack", file, "--out", url("in/town")}, Done, "wrote"},
		{[]string{"validate", url("in/town")}, Done, "model probe"},
		{[]string{"k8s", "render", url("in/town")}, Done, fmt.Sprintf("- sweep\n            - %q", url("in/town"))},
		{[]string{"k8s", "render", url("in/town"), "--once"}, Done, `name: "town"`},
		{[]string{"validate", url("none")}, BadUsage, `there is no object "none.simnode"`},
		{[]string{"validate", url("text")}, BadUsage, "not a packed scenario"},
	} {
		env := []string{"AWS_ACCESS_KEY_ID=fake", "AWS_SECRET_ACCESS_KEY=fake", "AWS_EC2_METADATA_DISABLED=true"}
		cmd, out, errs := process(t, t.TempDir(), env, c.args...)
		_ = cmd.Run() // the exit code is checked below
		if got := out.String() + errs.String(); cmd.ProcessState.ExitCode() != c.code || !strings.Contains(got, c.want) {
			t.Errorf("%v: exit code %d, want %d and %q:\n%s", c.args, cmd.ProcessState.ExitCode(), c.code, c.want, got)
		}
	}
}

func TestK8sRenderWarnsOfStorageValuesWithoutEffect(t *testing.T) {
	t.Parallel()
	for flags, warns := range map[string]bool{"--claim=c": true, "--store=s3://b?region=r": true, "--ranks=2": false} {
		var stderr strings.Builder
		args := []string{"simnode", "k8s", "render", "--shape=cluster", "--secret=s", "--value=storage.size=1Gi", flags}
		if code := Run(t.Context(), args, io.Discard, &stderr); code != Done || strings.Contains(stderr.String(), "storage.size has no effect") != warns {
			t.Errorf("%s: exit code %d: %s", flags, code, &stderr)
		}
	}
}
