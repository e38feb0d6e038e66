package command

import (
	"encoding/json"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/cli/internal/gateway/dis"
)

// simulator returns a socket, and the value of --dis that sends to it.
func simulator(t *testing.T) (net.PacketConn, string) {
	t.Helper()
	c, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	_ = c.SetDeadline(time.Now().Add(2 * time.Minute))
	return c, "127.0.0.1:0,to=" + c.LocalAddr().String()
}

func TestRunSendsPDUsAndResumesOnlyWithDISAndAPace(t *testing.T) {
	t.Parallel()
	c, spec := simulator(t)
	data := filepath.Join(t.TempDir(), "data")
	v := startView(t, time.Hour, "run", "exercise", "--pace", "1", "--dis", spec, "--view=127.0.0.1:0", "--data", data, "--out", t.TempDir())
	const entityState, size = 1, 144
	pdu := make([]byte, 1500)
	if n, _, err := c.ReadFrom(pdu); err != nil || n != size || pdu[2] != entityState {
		t.Fatalf("%v, %x: %s", err, pdu[:n], v.stderr.String())
	}
	if code, said := v.end(), v.stderr.String(); code != Stopped || !strings.Contains(said, " --dis ") || !strings.Contains(said, "PDUs sent") {
		t.Fatalf("exit code %d: %s", code, said)
	}
	for want, flags := range map[string][]string{"wait for its --dis": nil, "needs a pace": {"--dis", spec, "--pace", "none"}} {
		if r := simnode(t.Context(), append([]string{"resume", data}, flags...)...); r.code != BadUsage || !strings.Contains(r.stderr, want) {
			t.Errorf("%q: exit code %d: %s", flags, r.code, r.stderr)
		}
	}
	succeeds(t, "resume", data, "--dis", spec, "--pace", "20000")
}

//simnode:race
func TestFeedConnectsAJobToDISAndHLA(t *testing.T) {
	t.Parallel()
	_, spec := simulator(t)
	v := startView(t, time.Hour, "run", "exercise", "--end", "10s", "--pace", "20", "--view=127.0.0.1:0", "--out", t.TempDir(),
		"--participant", "a", "--participant", "b")
	v.says(BadUsage, "either one source", "feed", "--dis", spec, "--hla=127.0.0.1:0", "--participant", "a")
	federated := make(chan result, 1)
	go func() { federated <- v.try("feed", "--hla=127.0.0.1:0,federates=0", "--participant", "b") }()
	var counts dis.Counts
	r := v.try("feed", "--dis", spec, "--participant", "a", "-o", "json")
	if err := json.Unmarshal([]byte(r.stdout), &counts); err != nil || r.code != Done || counts.Sent == 0 {
		t.Fatalf("exit code %d: %s%s", r.code, r.stdout, r.stderr)
	}
	if r := <-federated; r.code != Done || !strings.Contains(r.stdout, "0 messages received") {
		t.Errorf("exit code %d: %s%s", r.code, r.stdout, r.stderr)
	}
	waitFor(t, &v.stdout, "digest")
}
