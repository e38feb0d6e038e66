//go:build nocloud

package command

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"testing"
)

//simnode:race
func TestTagNocloudRefusesObjectStoresBeforeAnythingHappens(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "key")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	// It stands for both the store and the cluster.
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		t.Errorf("%s was requested", r.URL)
		w.WriteHeader(http.StatusForbidden)
	}))
	defer server.Close()
	file, _ := probeFile(t, "")
	url := "s3://bucket/name?endpoint=" + server.URL
	words := strings.NewReplacer("FILE", file, "URL", url, "CLUSTER", server.Listener.Addr().String())
	t.Chdir(t.TempDir())
	for _, other := range []string{"gs://bucket/name", "azblob://bucket/name"} {
		if r := simnode(t.Context(), "sweep", file, "--out", other); r.code != BadUsage || !strings.Contains(r.stderr, "build tag nocloud") {
			t.Errorf("%s: %+v", other, r)
		}
	}
	refused := func(line string) {
		args := strings.Fields(line)
		for i := range args {
			args[i] = words.Replace(args[i])
		}
		r := simnode(t.Context(), args...)
		if r.code != BadUsage || !strings.Contains(r.stderr, "s3://bucket/name: object store support was excluded from this program by the build tag nocloud: rebuild") {
			t.Errorf("%s: %+v", line, r)
		}
		if left, err := os.ReadDir("."); err != nil || len(left) > 0 {
			t.Fatalf("%s wrote %v: %v", line, left, err)
		}
	}
	const node = "node --data data --bind 127.0.0.1:0 --api 127.0.0.1:0"
	for _, line := range []string{
		"run URL",
		"run FILE --data data --archive URL",
		"resume URL --data data",
		"checkpoint ls URL",
		"checkpoint import URL data",
		"sweep FILE --replications 2 --out URL",
		"sweep FILE --replications 2 --from URL",
		"sweep merge URL",
		"submit FILE --cluster CLUSTER --watch --out URL",
		"results --cluster CLUSTER --out URL",
		node + " --archive URL",
		node + " --expect 1 --job FILE --archive archive --out URL",
	} {
		refused(line)
	}
	t.Setenv("SIMNODE_ARCHIVE", url)
	refused(node)
}

//simnode:race
func TestTagNocloudKeepsArchivesInDirectories(t *testing.T) {
	t.Setenv(asProgram, strconv.Itoa(os.Getpid()))
	file, _ := probeFile(t, "")
	t.Chdir(t.TempDir())
	digest := func(args ...string) string {
		t.Helper()
		var s struct{ Digest string }
		r := simnode(t.Context(), append(args, "-o", "json")...)
		if err := json.Unmarshal([]byte(r.stdout), &s); r.code != Done || err != nil || s.Digest == "" {
			t.Fatalf("%v: %+v: %v", args, r, err)
		}
		return s.Digest
	}
	r := until(t, hasCheckpoint("first"), "run", file, "--pace", "0.01", "--checkpoint-every", "100ms", "--data", "first", "--archive", "archive")
	if r.code != Stopped {
		t.Fatalf("%+v", r)
	}
	got := digest("resume", "archive", "--pace", "none", "--nodes", "2", "--data", "second", "--out", "resumed")
	if want := digest("run", file, "--out", "whole"); got != want {
		t.Errorf("resumed from the archive, the digest is %s, want %s", got, want)
	}
}
