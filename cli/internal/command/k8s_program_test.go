//go:build !nok8s && unix

package command

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/archive/attempts"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sweep"
)

// podOfShape returns the command line of a pod, the place of its results, and the description of
// its client, which has the same model in another build.
func podOfShape(t *testing.T, shape string) (args []string, results string, client *spotcheck.Client) {
	file, _ := probeFile(t, "end: 10 s\n")
	results = filepath.Join(t.TempDir(), "results")
	if shape == "sweep" {
		s, err := sweep.Load(t.Context(), sweep.Spec{Name: file, Replications: 2}, testModels())
		if err != nil {
			t.Fatal(err)
		}
		client = session.SweepSubmitter(t.Context(), s)
		args = []string{"sweep", file, "--replications=2", "--part=0/1", "--merge", "--workers=1"}
	} else {
		p, err := session.PackOutline(t.Context(), session.Options{File: file, Models: testModels()})
		if err != nil {
			t.Fatal(err)
		}
		client = spotcheck.NewClient(p.Model, new(p.SampleForClient(t.Context())))
		archive := filepath.Join(filepath.Dir(results), "checkpoints")
		args = append([]string{"node"}, onLoopback("--job", file, "--data", t.TempDir(), "--archive", archive)...)
	}
	client.Sample.Build = "0123"
	return append(args, "--out", results), results, client
}

func TestAPodRefusesAClientWithAnotherModelAndLeavesItsOwnProgram(t *testing.T) {
	tier.Full(t)
	for _, shape := range []string{"run", "sweep"} {
		args, results, client := podOfShape(t, shape)
		for want, edit := range map[string]func(*spotcheck.Sample){
			"gives other results in the image":  func(s *spotcheck.Sample) { s.Results++ },
			"but version 99 in the client (bui": func(s *spotcheck.Sample) { s.ModelVersion = 99 },
		} {
			edited := *client
			edit(&edited.Sample)
			t.Setenv(spotcheck.Variable, spotcheck.Encode(&edited))
			r := simnode(t.Context(), args...)
			if r.code != BadUsage || !strings.Contains(r.stderr, want) || !strings.Contains(r.stderr, "--build") {
				t.Errorf("%s: want %q in %+v", shape, want, r)
			}
		}
		ask := func(words ...string) string { return succeeds(t, append([]string{"k8s", "store"}, words...)...) }
		if author := ask("program-of", shape, results); author != "{}\n" {
			t.Errorf("%s: the author of no results is %s", shape, author)
		}

		t.Setenv(spotcheck.Variable, spotcheck.Encode(client))
		t.Setenv(attempts.OwnerVariable, "ann")
		t.Setenv(version.BuildsVariable, version.Build()+",abcd")
		if r := simnode(t.Context(), args...); r.code != Done {
			t.Fatalf("%s: %+v", shape, r)
		}
		work := map[string]string{"run": "stored-run", "sweep": "stored-rows"}[shape]
		for want, answer := range map[string]string{
			`"abcd"`:          ask("program-of", shape, results),
			`"owner": "ann"`:  ask("show", filepath.Dir(results)),
			`"state": "done"`: ask("show", filepath.Dir(results)),
			`"digest"`:        ask(work, results, version.Build()),
			"null":            ask(work, results, "0123"),
		} {
			if !strings.Contains(answer, want) {
				t.Errorf("%s: want %s in %.300s", shape, want, answer)
			}
		}
	}
}

//simnode:norace the process only copies a file and becomes a script
func TestAPodRunsThePinnedProgramAndNoOther(t *testing.T) {
	tier.Full(t)
	const script = "#!/bin/sh\necho \"$$ $*\"\nexit 75\n"
	hash, damaged := stored.Hash([]byte(script)), stored.Hash([]byte("other"))
	store := t.TempDir()
	tables := tempDirWith(t, map[string]string{hash: script, damaged: script})
	if err := os.Rename(tables, filepath.Join(store, "tables")); err != nil {
		t.Fatal(err)
	}
	line := func(arch, hash string) []string {
		return []string{"k8s", "run-stored-program", "shop", arch + "=" + store + "/" + hash, "--", "version", "--help"}
	}
	t.Setenv("TMPDIR", t.TempDir())

	cmd, out, errs := process(t, "", nil, line(runtime.GOARCH, hash)...)
	if code := exitCode(cmd.Run()); code != Stopped || out.String() != fmt.Sprintln(cmd.Process.Pid, "version --help") {
		t.Errorf("exit code %d: %s%s", code, out, errs)
	}
	for want, args := range map[string][]string{
		"does not match":   line(runtime.GOARCH, damaged),
		"not in the store": line(runtime.GOARCH, stored.Hash(nil)),
		"is not built for": line("s390x", hash),
	} {
		cmd, out, errs := process(t, "", nil, args...)
		if code := exitCode(cmd.Run()); code != BadUsage || out.Len() > 0 || !strings.Contains(errs.String(), want) {
			t.Errorf("exit code %d, want %q: %s%s", code, want, out, errs)
		}
	}
}

func TestBuildFindsMistakesBeforeItCompiles(t *testing.T) {
	dir := tinyModule(t, "package main\n\nfunc main() {}\n")
	_, kubeconfig := apiServer(t)
	for line, want := range map[string]string{
		"run phold --build=":                        "--build must not be empty",
		"run phold --build " + dir + "/main.go":     "is not a directory",
		"run phold --arch arm64":                    "add --build DIR",
		"run phold --build " + dir + " --arch mips": "expected amd64, arm64",
		"render phold --build " + dir:               "--build needs --upload",
		"run phold --build " + dir:                  "program tiny does not call cli.Main",
	} {
		r := simnode(t.Context(), strings.Fields("k8s "+line+" --kubeconfig "+kubeconfig)...)
		if r.code != BadUsage || !strings.Contains(r.stderr, want) {
			t.Errorf("%s: want %q in %+v", line, want, r)
		}
	}
}

//simnode:norace the other program is a shell
func TestAProgramThatTakesOverIsInterruptedAndGivesTheExitCode(t *testing.T) {
	started := filepath.Join(t.TempDir(), "started")
	script := `echo "$0 $WORD"; : >` + started + `; head -c 1 <&"$` + parentPipeVariable + `" >/dev/null; exit 75`
	var out strings.Builder
	e := &Env{Console: Console{Stdout: &out, Stderr: &out, Program: "shop"}, args: []string{"-c", script}}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	ended := make(chan error, 1)
	go func() { ended <- e.HandOver(ctx, "/bin/sh", "WORD=hello") }()
	eventually(t, func() bool {
		_, err := os.Stat(started)
		return err == nil
	})
	interrupt()
	if code := codeOf(<-ended); code != Stopped || out.String() != "shop hello\n" {
		t.Errorf("exit code %d: %s", code, &out)
	}
}
