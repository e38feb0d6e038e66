//go:build !nocloud

package archive

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/s3"
)

// startEmulator starts a program in EMULATORS, and returns the HOST:PORT in its line that has the
// words ready. It returns "" if the program exits first.
func startEmulator(t *testing.T, ready, program string, args ...string) string {
	cmd := exec.Command(filepath.Join(os.Getenv("EMULATORS"), program), args...)
	out, err := cmd.StdoutPipe()
	must(t, err)
	cmd.Dir, cmd.Stderr = t.TempDir(), cmd.Stdout
	must(t, cmd.Start())
	t.Cleanup(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
	for lines := bufio.NewScanner(out); lines.Scan(); t.Log(lines.Text()) {
		if _, address, ok := strings.Cut(lines.Text(), ready+" http://"); ok {
			go io.Copy(io.Discard, out)
			return strings.Trim(address, `"`)
		}
	}
	return ""
}

// startOnFreePort starts an emulator that cannot tell which port it got, on one that was just free.
func startOnFreePort(t *testing.T, start func(address string) string) string {
	for range 5 {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		must(t, err)
		must(t, l.Close())
		if start(l.Addr().String()) != "" {
			return l.Addr().String()
		}
	}
	t.Fatal("the emulator does not start")
	return ""
}

// startFakeGCS starts fake-gcs-server with the bucket runs.
func startFakeGCS(t *testing.T) {
	data := t.TempDir()
	must(t, os.Mkdir(filepath.Join(data, "runs"), privateMode))
	t.Setenv("STORAGE_EMULATOR_HOST", startOnFreePort(t, func(address string) string {
		_, port, _ := net.SplitHostPort(address)
		return startEmulator(t, "server started at", "fake-gcs-server", "-scheme=http", "-backend=memory", "-data="+data,
			"-host=127.0.0.1", "-port="+port, "-public-host=127.0.0.1", "-external-url=http://"+address)
	}))
}

// startAzurite starts Azurite with the container runs, and returns the parameters that name it.
func startAzurite(t *testing.T) (query string) {
	const key = "ZHVtbXk="
	t.Setenv("AZURITE_ACCOUNTS", "account:"+key)
	address := startEmulator(t, "listens on", "node_modules/.bin/azurite-blob",
		"--blobHost", "127.0.0.1", "--blobPort", "0", "--inMemoryPersistence", "--disableTelemetry", "--silent")
	if address == "" {
		t.Fatal("Azurite does not start")
	}
	t.Setenv("AZURE_STORAGE_KEY", key)
	query = "?storage_account=account&localemu=true&protocol=http&domain=" + address
	runs := openAt(t, "azblob://runs"+query).bucket.(*cloudBucket).store.(azureStore)
	_, err := runs.sdk.Create(t.Context(), nil)
	must(t, err)
	return query
}

// startMinIO starts MinIO with the bucket runs, and returns the parameters that name it.
func startMinIO(t *testing.T) (query string) {
	for name, value := range map[string]string{
		"MINIO_ROOT_USER": "dummy", "MINIO_ROOT_PASSWORD": "dummy-secret", "AWS_ACCESS_KEY_ID": "dummy", "AWS_SECRET_ACCESS_KEY": "dummy-secret",
		"MINIO_BROWSER": "off", "MINIO_UPDATE": "off", "MINIO_CI_CD": "on",
	} {
		t.Setenv(name, value)
	}
	address := startOnFreePort(t, func(address string) string {
		return startEmulator(t, "API:", "minio/bin/minio", "server", "--address", address, "--certs-dir", t.TempDir(), t.TempDir())
	})
	query = "?endpoint=http://" + address
	bucket := openAt(t, "s3://runs"+query).bucket.(*cloudBucket)
	runs := bucket.store.(*s3Store)
	must(t, bucket.do(t.Context(), func() error {
		_, err := runs.sdk.CreateBucket(t.Context(), &s3.CreateBucketInput{Bucket: runs.bucket})
		return runs.outcome(t.Context(), err)
	}))
	return query
}

// .ci/stores runs this test.
func TestEmulatedStores(t *testing.T) {
	if os.Getenv("EMULATORS") == "" || os.Getenv("SIMNODE") == "" {
		t.Skip("needs the emulators in EMULATORS and the program in SIMNODE")
	}
	isolate(t)
	startFakeGCS(t)
	s3 := "s3://runs/a b" + startMinIO(t)
	t.Run("s3/checksums", func(t *testing.T) { testObjects(t, s3+"&request_checksum_calculation=when_supported") })
	roots := map[string]string{"s3": s3, "google": "gs://runs/a b", "azure": "azblob://runs/a b" + startAzurite(t)}
	undisturbed := t.TempDir()
	start(t, sweepOfALongRun(undisturbed)...).finish(t)
	for name, root := range roots {
		t.Run(name+"/objects", func(t *testing.T) { testObjects(t, root) })
		t.Run(name+"/resume", func(t *testing.T) { testKillAndResume(t, root) })
		t.Run(name+"/ranks", func(t *testing.T) { testRanks(t, root) })
		t.Run(name+"/sweep", func(t *testing.T) { testSweepInParts(t, root) })
		t.Run(name+"/long runs", func(t *testing.T) { testStoppedRunOfASweep(t, root, undisturbed) })
	}
	t.Run("signatures", func(t *testing.T) { // the emulators do check them
		t.Setenv("AWS_SECRET_ACCESS_KEY", "wrong")
		t.Setenv("AZURE_STORAGE_KEY", "d3Jvbmc=")
		for _, name := range []string{"s3", "azure"} {
			if err := openAt(t, roots[name]).checkBucket(t.Context()); httpStatus(err) != http.StatusForbidden {
				t.Errorf("%s with a wrong key: %v", name, err)
			}
		}
	})
}

func testObjects(t *testing.T, root string) {
	a := openAt(t, Join(root, "objects"))
	for _, size := range []int64{0, 1, 2*minUploadPart + 1} {
		key, content := fmt.Sprint("d/ü +&=$:;,@%#?*~(", size), recorded("x", size)
		for i, data := range [][]byte{content, make([]byte, size)} {
			if exists, err := a.put(t.Context(), key, size, false, writeBytes(data)); err != nil || exists != (i == 1) {
				t.Fatalf("write %d of %d bytes: exists %v: %v", i, size, exists, err)
			}
		}
		var got bytes.Buffer
		if must(t, a.Get(t.Context(), key, &got)); !bytes.Equal(got.Bytes(), content) {
			t.Errorf("%d bytes were read back changed", size)
		}
		if sizes, err := a.List(t.Context(), "d"); err != nil || !maps.Equal(sizes, map[string]int64{key[len("d/"):]: size}) {
			t.Errorf("the listing is %v: %v", sizes, err)
		}
		r, err := a.open(t.Context(), key)
		must(t, err)
		_, err = io.CopyN(io.Discard, r, size/2)
		must(t, err)
		must(t, r.Close()) // as if its connection broke in the middle
		if rest, err := io.ReadAll(r); errors.Join(err, r.Close()) != nil || !bytes.Equal(rest, content[size/2:]) {
			t.Errorf("the second half of %d bytes was read back changed: %v", size, err)
		}
		must(t, errors.Join(a.Delete(t.Context(), key), a.Delete(t.Context(), key)))
		if _, err := a.open(t.Context(), key); !errors.Is(err, errMissing) {
			t.Errorf("after its removal: %v", err)
		}
	}
	_, err := a.put(t.Context(), "d/unfinished", 1, false, func(w io.Writer) error { return errors.Join(writeBytes(bundle)(w), io.ErrClosedPipe) })
	if left, _ := a.List(t.Context(), "d"); err == nil || len(left) > 0 {
		t.Errorf("a failed write has left %v: %v", left, err)
	}
	if _, err := openAt(t, strings.Replace(root, "runs", "absent", 1)).Run(t.Context()); !strings.Contains(fmt.Sprint(err), "(create it first)") {
		t.Errorf("in a missing bucket: %v", err)
	}
}

// program is a process of simnode.
type program struct {
	*exec.Cmd
	stdout bytes.Buffer
}

func start(t *testing.T, args ...string) *program {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	p := &program{Cmd: exec.CommandContext(ctx, os.Getenv("SIMNODE"), args...)}
	p.Dir = t.TempDir()
	stderr, err := os.Create(filepath.Join(p.Dir, "stderr"))
	must(t, err)
	defer stderr.Close()
	p.Stdout, p.Stderr = &p.stdout, stderr
	t.Cleanup(func() { cancel(); _ = p.Wait() })
	must(t, p.Start())
	return p
}

// stderr returns what the program has printed on standard error so far.
func (p *program) stderr() string {
	text, _ := os.ReadFile(filepath.Join(p.Dir, "stderr"))
	return string(text)
}

// await waits until a condition holds.
func (p *program) await(t *testing.T, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !condition(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("%v makes no progress: %s", p.Args, p.stderr())
		}
	}
}

// finish waits for the program to succeed, and returns its standard output.
func (p *program) finish(t *testing.T) []byte {
	t.Helper()
	if err := p.Wait(); err != nil {
		t.Fatalf("%v: %v\n%s", p.Args, err, p.stderr())
	}
	return p.stdout.Bytes()
}

// wantLocalDigest compares the digest in a summary with that of the run without a store.
func wantLocalDigest(t *testing.T, summary []byte) {
	t.Helper()
	var got, want struct{ Digest string }
	must(t, errors.Join(json.Unmarshal(summary, &got), json.Unmarshal(start(t, "run", "boids", "--end", "60s", "-o", "json").finish(t), &want)))
	if got != want || got.Digest == "" {
		t.Errorf("the digest is %q, want %q", got.Digest, want.Digest)
	}
}

func testKillAndResume(t *testing.T, root string) {
	where := Join(root, "killed")
	p := start(t, "run", "boids", "--end", "60s", "--data", "data", "--archive", where, "--pace", "1", "--checkpoint-every-sim", "1s", "--no-progress")
	a := openAt(t, where)
	p.await(t, func() bool {
		numbers, _ := a.Numbers(t.Context())
		return len(numbers) > 0
	})
	if _, _ = p.Process.Kill(), p.Wait(); p.ProcessState.Exited() || p.stderr() != "" {
		t.Fatalf("the run has ended with %v: %s", p.ProcessState, p.stderr())
	}
	wantLocalDigest(t, start(t, "resume", where, "--data", "data", "--pace", "none", "--checkpoint-every-sim", "20s", "-o", "json").finish(t))
}

// testRanks kills both ranks of a run, and lets two others finish it from the archive.
func testRanks(t *testing.T, root string) {
	packed, results := Join(root, "boids.simnode"), Join(root, "results")
	start(t, "k8s", "pack", "boids", "--out", packed).finish(t)
	ranks := func(more ...string) (first, second *program) {
		args := append([]string{"node", "--data", "data", "--bind", "127.0.0.1:0", "--api", "127.0.0.1:0", "--expect", "2", "--log-format", "json",
			"--job", packed, "--end", "60s", "--archive", Join(root, "ranks"), "--out", results}, more...)
		first = start(t, append(args, "--name", "a")...)
		var started struct{ Address string }
		first.await(t, func() bool {
			for line := range strings.Lines(first.stderr()) { // The scenario's warnings come first, as text.
				if strings.Contains(line, `"node started"`) {
					_ = json.Unmarshal([]byte(line), &started)
				}
			}
			return started.Address != ""
		})
		return first, start(t, append(args, "--name", "b", "--join", started.Address)...)
	}
	a, b := ranks("--pace", "1", "--checkpoint-every-sim", "1s")
	a.await(t, func() bool { return strings.Contains(a.stderr()+b.stderr(), "checkpoint archived") })
	_, _, _, _ = a.Process.Kill(), b.Process.Kill(), a.Wait(), b.Wait()
	a, b = ranks()
	a.finish(t)
	b.finish(t)
	if log := a.stderr() + b.stderr(); !strings.Contains(log, "run submitted") || strings.Contains(log, "the beginning") {
		t.Errorf("the ranks have not resumed the run:\n%s", log)
	}
	summary, err := Download(t.Context(), Join(results, "summary.json"), 1<<20)
	must(t, err)
	wantLocalDigest(t, summary)
}

func testSweepInParts(t *testing.T, root string) {
	args, where := []string{"sweep", "epidemic-town", "--replications", "40", "--no-progress", "--out"}, Join(root, "sweep")
	parts := []*program{start(t, append(args, where, "--part", "0/2")...), start(t, append(args, where, "--part", "1/2")...)}
	for _, p := range parts {
		if p.finish(t); p.stderr() != "" {
			t.Errorf("a part has printed %s", p.stderr())
		}
	}
	start(t, "sweep", "merge", where).finish(t)
	local := t.TempDir()
	start(t, append(args, local)...).finish(t)
	want, err := os.ReadFile(filepath.Join(local, "points.csv"))
	must(t, err)
	got, err := Download(t.Context(), Join(where, "points.csv"), 1<<20)
	if must(t, err); !bytes.Equal(got, want) {
		t.Errorf("the results are\n%s\nwant\n%s", got, want)
	}
}

// sweepOfALongRun returns a command whose one run computes for about ten seconds.
func sweepOfALongRun(out string) []string {
	return []string{"sweep", "vicsek", "--set", "params.birds=20000", "--set", "params.side=4km", "--end", "1200s",
		"--replications", "1", "--no-progress", "--out", out}
}

func testStoppedRunOfASweep(t *testing.T, root, undisturbed string) {
	where := Join(root, "long")
	a, err := OpenResults(t.Context(), where)
	must(t, err)
	defer a.Close()
	hasCheckpoint := func() bool {
		sizes, err := a.List(t.Context(), "ledger")
		must(t, err)
		for name := range sizes {
			if strings.HasSuffix(name, ".checkpoint") {
				return true
			}
		}
		return false
	}
	// Nothing shows when the run is old enough for a checkpoint, so each start gets more time.
	for limit := 2 * time.Second; !hasCheckpoint(); limit += time.Second {
		p := start(t, sweepOfALongRun(where)...)
		signal := time.AfterFunc(limit, func() { _ = p.Process.Signal(syscall.SIGTERM) })
		err := p.Wait()
		if signal.Stop() || err == nil {
			t.Fatalf("the sweep has ended before any stop has left a checkpoint: %v\n%s", err, p.stderr())
		}
	}
	p := start(t, sweepOfALongRun(where)...)
	p.finish(t)
	if said := p.stderr(); !strings.Contains(said, "from their checkpoints") || strings.Contains(said, "begins again") {
		t.Errorf("the run has not continued:\n%s", said)
	}
	for _, name := range []string{"points.csv", "tidy.csv", "runs.parquet"} {
		want, err := os.ReadFile(filepath.Join(undisturbed, name))
		must(t, err)
		got, err := Download(t.Context(), Join(where, name), 1<<20)
		if must(t, err); !bytes.Equal(got, want) {
			t.Errorf("%s differs from that of the undisturbed sweep", name)
		}
	}
	if hasCheckpoint() {
		t.Error("a checkpoint is left")
	}
}
