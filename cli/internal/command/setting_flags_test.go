package command

import (
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/session"
)

// crawlingPace keeps a run from ending before a test stops it.
const crawlingPace = "0.001"

// everySetting returns the example of each declared setting, as values and as flags.
func everySetting() (values map[string]string, flags []string) {
	values = map[string]string{}
	for _, s := range setting.All() {
		values[s.Name] = s.Example
		flags = append(flags, "--"+s.Name+"="+s.Example)
	}
	return values, flags
}

func wantValues(t *testing.T, where string, got setting.Values, want map[string]string) {
	t.Helper()
	if !maps.Equal(got.ByName(), want) {
		t.Errorf("%s: got settings %v, want %v", where, got, want)
	}
}

func storedValues(t *testing.T, data string) setting.Values {
	t.Helper()
	d, err := saved.Open(data, false)
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	return d.Settings.Spec().Values
}

func TestEverySettingIsInItsReleasedFieldOrInExtra(t *testing.T) {
	want, _ := everySetting()
	want["future"] = "x"
	values := setting.FromMap(want)
	wantValues(t, "values", values, want)
	var options session.Options
	options.SetValues(values)
	wantValues(t, "options", options.Values(), want)
	for _, h := range []any{options, saved.Settings{Values: values}, control.Spec{Values: values}} {
		fields := reflect.ValueOf(h)
		for name, text := range want {
			got := fields.FieldByNameFunc(func(f string) bool { return strings.ToLower(f) == name })
			if !got.IsValid() {
				got = fields.FieldByName("Extra").MapIndex(reflect.ValueOf(name))
			}
			if got.String() != text {
				t.Errorf("%T: %s is %q, want %q", h, name, got.String(), text)
			}
		}
	}
}

func TestEverySettingIsStoredAndResumed(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	for _, layout := range []string{"--regions=2", "--nodes=2"} {
		want, flags := everySetting()
		dir := suspended(t, "model: probe\n", 1, append(flags, "--pace", crawlingPace)...)
		data := filepath.Join(dir, "d")
		want[setting.Pace] = crawlingPace
		wantValues(t, "run", storedValues(t, data), want)

		// A resume with overrides keeps an earlier recording level as a --set, so give the level again.
		want[setting.Pace] = "none"
		want[setting.Record] = "summary"
		r := program(t, "resume", data, layout, "--pace=none", "--record=summary")
		if r.code != Done {
			t.Fatalf("resume %s: exit %d, want %d: %s", layout, r.code, Done, r.stderr)
		}
		wantValues(t, "resume "+layout, storedValues(t, data), want)
	}
}

// A rank archives the run, a cluster continues the archived run, and then runs the scenario anew.
//
//simnode:race
func TestEverySettingReachesRanksArchivesAndJobs(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	want, flags := everySetting()
	want[setting.Pace] = crawlingPace
	flags = append(flags, "--pace", crawlingPace)
	file, _ := probeFile(t, "")
	dir := t.TempDir()
	store := filepath.Join(dir, "store")
	node := []string{"--bind", "127.0.0.1:0", "--api", "127.0.0.1:0", "--archive", store}
	rank := []string{"node", "--job", file, "--data", filepath.Join(dir, "rank"),
		"--checkpoint-every", "100ms"}
	var ranks sync.WaitGroup
	ranks.Go(func() {
		r := simnode(t.Context(), slices.Concat(rank, node, flags)...)
		if t.Context().Err() == nil {
			t.Errorf("the rank has ended with %+v, want it to run until the test ends", r)
		}
	})
	t.Cleanup(ranks.Wait)

	cluster := daemonAt(t, dir, "n", node...).at.API
	eventually(t, func() bool {
		archived, _ := filepath.Glob(filepath.Join(store, "*job-1"))
		if len(archived) == 0 {
			return false
		}
		r := simnode(t.Context(), "submit", "--from", filepath.Base(archived[0]), "--cluster", cluster)
		return r.code == Done
	})
	succeeds(t, append([]string{"submit", file, "--cluster", cluster}, flags...)...)
	jobs := statusOf(t, cluster).Jobs
	if len(jobs) != 2 {
		t.Fatalf("got %d jobs, want 2", len(jobs))
	}
	for _, job := range jobs {
		wantValues(t, job.ID, job.Spec.Values, want)
	}

	for _, name := range setting.NamesWithout(setting.AppliesToSweeps) {
		flag := "--" + name
		r := simnode(t.Context(), "submit", file, "--replications=2", flag+"="+want[name],
			"--cluster", cluster)
		if refusal := flag + " does not apply to a sweep"; !strings.Contains(r.stderr, refusal) {
			t.Errorf("got exit %d and %q, want %q", r.code, r.stderr, refusal)
		}
	}
}
