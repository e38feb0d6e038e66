package command

import (
	"bufio"
	"net/http"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"
)

//simnode:race stores
func TestSweepAnswersProbesAndStopsWhileLoadingOrRunning(t *testing.T) {
	t.Parallel()
	silent := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	t.Cleanup(silent.Close)
	env := []string{"AWS_ACCESS_KEY_ID=fake", "AWS_SECRET_ACCESS_KEY=fake", "AWS_EC2_METADATA_DISABLED=true"}
	for _, loading := range []bool{true, false} {
		file, out := probeFile(t, "params: {mode: hang}\n")
		args := []string{"sweep", file, "--out", out, "--part", "0/1", "--merge", "--workers", "1", "--health", "127.0.0.1:0"}
		if loading {
			args = append(args, "--from", "s3://bucket/run?endpoint="+silent.URL)
		}
		cmd, _, _ := process(t, t.TempDir(), env, args...)
		cmd.Stderr = nil
		stderr, err := cmd.StderrPipe()
		if err != nil || cmd.Start() != nil {
			t.Fatal("cannot start the program", err)
		}
		line, _ := bufio.NewReader(stderr).ReadString('\n')
		_, address, _ := strings.Cut(strings.TrimSpace(line), "http://")
		ok := func(path string) bool {
			client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
			r, err := client.Get("http://" + address + path)
			if err != nil {
				t.Fatalf("after %q: %v", line, err)
			}
			defer r.Body.Close()
			return r.StatusCode == http.StatusOK
		}
		if !ok("/healthz") || loading && ok("/readyz") {
			t.Error("a sweep should be healthy at once, and ready only when it is loaded")
		}
		eventually(t, func() bool { return loading || ok("/readyz") })
		_ = cmd.Process.Signal(syscall.SIGTERM)
		if code := exitCode(cmd.Wait()); code != Stopped {
			t.Errorf("loading %v: exit %d", loading, code)
		}
	}
}
