package command

import (
	"archive/tar"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/simnode/simnode/internal/base/tier"
)

// storedData is a temporary copy of a file in testdata/stored, which an earlier program wrote.
type storedData struct {
	*testing.T
	dir string
}

// eachStored runs test on the named files in the full tier, and otherwise on the first.
func eachStored(t *testing.T, names []string, test func(storedData)) {
	skipIfShort(t)
	t.Parallel()
	for _, name := range tier.Pick(names[:1], names) {
		t.Run(strings.ReplaceAll(name, "/", "-"), func(t *testing.T) {
			s := storedData{t, t.TempDir()}
			s.unpack(filepath.Join("testdata", "stored", name+".tar.zst"))
			test(s)
		})
	}
}

func (s storedData) check(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s storedData) path(names ...string) string {
	return filepath.Join(s.dir, filepath.Join(names...))
}

func (s storedData) unpack(file string) {
	packed, err := zstd.NewReader(strings.NewReader(read(s.T, file)))
	s.check(err)
	defer packed.Close()
	entries := tar.NewReader(packed)
	for {
		entry, err := entries.Next()
		if err == io.EOF {
			return
		}
		s.check(err)
		if entry.Typeflag == tar.TypeDir {
			s.check(os.MkdirAll(s.path(entry.Name), 0o700))
			continue
		}
		data, err := io.ReadAll(entries)
		s.check(err)
		s.check(os.WriteFile(s.path(entry.Name), data, 0o600))
	}
}

// run runs the program in the copy's directory, and returns its output and its messages.
func (s storedData) run(command string) (stdout, stderr string) {
	s.Helper()
	cmd, out, errs := process(s.T, s.dir, nil, strings.Fields(command)...)
	if err := cmd.Run(); err != nil {
		s.Fatalf("%s: %v: %s", command, err, errs)
	}
	return out.String(), errs.String()
}

// wantDigest compares the digest of a summary with that of the uninterrupted run.
func (s storedData) wantDigest(summary string) {
	s.Helper()
	var got, want struct{ Digest string }
	s.check(json.Unmarshal([]byte(summary), &got))
	s.check(json.Unmarshal([]byte(read(s.T, s.path("expected.json"))), &want))
	if got != want || want.Digest == "" {
		s.Errorf("got the digest %q, want %q", got.Digest, want.Digest)
	}
}

// wantFiles compares the files in out with those of the uninterrupted run.
func (s storedData) wantFiles(out string) {
	s.Helper()
	for line := range strings.Lines(read(s.T, s.path("expected.sha256"))) {
		want, name, _ := strings.Cut(strings.TrimSpace(line), "  ")
		if fmt.Sprintf("%x", sha256.Sum256([]byte(read(s.T, s.path(out, name))))) != want {
			s.Errorf("%s in %s differs from the file of the uninterrupted run", name, out)
		}
	}
}

// resume finishes a run, and checks its digest and the files that it writes to out.
func (s storedData) resume(arguments, out string) {
	s.Helper()
	summary, _ := s.run("resume " + arguments + " --pace none -o json")
	s.wantEnd(summary, out)
}

// wantEnd compares a run with the uninterrupted one or, if it was computed again, with a new run. It
// returns the line that names the correction, or "".
func (s storedData) wantEnd(summary, out string) string {
	s.Helper()
	var got, anew struct{ Digest, Corrected string }
	s.check(json.Unmarshal([]byte(summary), &got))
	if got.Corrected == "" {
		s.wantDigest(summary)
		s.wantFiles(out)
		return ""
	}
	fresh, _ := s.run("run " + out + "/as-run.yaml --pace none --out anew -o json")
	s.check(json.Unmarshal([]byte(fresh), &anew))
	series := func(dir string) string { return read(s.T, s.path(dir, "series.csv")) }
	if got.Digest != anew.Digest || series(out) != series("anew") {
		s.Errorf("%s: got the digest %q or other series, want %q", got.Corrected, got.Digest, anew.Digest)
	}
	return got.Corrected
}

func TestStoredRunDirectoriesResume(t *testing.T) {
	names := []string{
		"b6332ff/queue", "9c528e1/life", "20e847e/platforms", "20e847e/journal",
		"a9e026a/speculative", "5e4d374/block", "5e4d374/roads", "5e4d374/grid",
	}
	eachStored(t, names, func(s storedData) {
		// The flags replace the absolute paths that the run has stored.
		s.resume("run --out out --archive copy --regions 2", "out")
	})
}

func TestTheSameCommandContinuesAStoredRun(t *testing.T) {
	eachStored(t, []string{"5e4d374/grid"}, func(s storedData) {
		const flags = " --data fetched --resume --archive archive --out again --pace none -o json"
		summary, log := s.run(read(s.T, s.path("command")) + flags)
		s.wantDigest(summary)
		s.wantFiles("again")
		if !strings.Contains(log, "resuming from checkpoint") {
			s.Errorf("the run has started over: %s", log)
		}
	})
}

func TestStoredExportsAndArchivesResume(t *testing.T) {
	eachStored(t, []string{"b6332ff/queue", "20e847e/platforms", "unreleased/spans"}, func(s storedData) {
		s.run("checkpoint import run.zip imported")
		s.resume("imported", "imported/results")
		s.resume("./archive --data fetched", "fetched/results")
	})
}

func TestStoredSweepsContinueAndMerge(t *testing.T) {
	tier.Full(t)
	eachStored(t, []string{"b6332ff/sweep", "a9e026a/sweep", "5e4d374/sweep"}, func(s storedData) {
		s.run(read(s.T, s.path("command")) + " --out begun")
		s.run("sweep merge parts")
		want := readTable(s.T, s.path("expected.csv"))
		for _, out := range []string{"begun", "parts"} {
			got := readTable(s.T, s.path(out, "points.csv"))
			if len(got) != len(want) {
				s.Fatalf("%s has %d points, want %d", out, len(got), len(want))
			}
			for i, row := range want {
				for column, value := range row {
					isOfInterval := column == "low" || column == "high" // These follow today's methods.
					if have := got[i][column]; have != value && !isOfInterval {
						s.Errorf("%s, point %d: %s is %q, want %q", out, i, column, have, value)
					}
				}
			}
		}
	})
}

func TestStoredClustersResumeTheirJobs(t *testing.T) {
	tier.Full(t)
	names := []string{
		"9c528e1/cluster", "b6332ff/cluster", "20e847e/cluster", "a9e026a/cluster",
		"5e4d374/cluster", "74165cf/cluster", "fb6b626/cluster-11", "df8868a/cluster-12",
		"714b5c41/cluster-13",
	}
	eachStored(t, names, func(s storedData) {
		flags := strings.Fields("--bind 127.0.0.1:0 --api 127.0.0.1:0 --job-nodes 2")
		a := daemonAt(s.T, s.dir, "a", flags...)
		daemonAt(s.T, s.dir, "b", append(flags, "--role", "worker", "--join", a.at.Address)...)
		call := func(args ...string) result {
			return simnode(s.Context(), append(args, "--cluster", a.at.API)...)
		}
		eventually(s.T, func() bool { return call("resume", "job-2", "--time-limit", "1h").code == Done })
		call("pace", "none", "job-2") // it fails if the job has already ended
		watched := call("watch", "job-2", "-o", "json")
		if watched.code != Done {
			s.Fatalf("watch: %+v", watched)
		}
		for _, job := range []string{"job-1", "job-2"} {
			if r := call("results", job, "--out", s.path(job)); r.code != Done {
				s.Fatalf("results of %s: %+v", job, r)
			}
		}
		if line := s.wantEnd(watched.stdout, "job-2"); line != "" {
			if kept, _ := filepath.Glob(s.path("*", "before-correction", "job-2@*", "checkpoints")); len(kept) != 2 {
				s.Errorf("%s: got %v, want the old checkpoints of both nodes", line, kept)
			}
		}
	})
}

func TestAStoredRankKnowsThatItsRunHasFinished(t *testing.T) {
	eachStored(t, []string{"5e4d374/rank"}, func(s storedData) {
		summary, log := s.run(strings.Join(rankArgs("-o", "json"), " "))
		s.wantDigest(summary)
		if strings.Contains(log, "run submitted") {
			s.Errorf("the run was repeated: %s", log)
		}
	})
}

func TestAStoredRecordingPlays(t *testing.T) {
	eachStored(t, []string{"a9e026a/recording"}, func(s storedData) {
		v := startView(s.T, time.Hour, "view", s.path("day"), "--listen", "127.0.0.1:0")
		eventually(s.T, func() bool { return v.try("goto", "1h").code == Done })
		v.says(Done, "-73.851046", "inspect", "Seahorse", "-o", "json")
	})
}
