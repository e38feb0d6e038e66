package command

import (
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
)

// hostileName would clear a terminal and forge a row.
const hostileName = "tank\x1b[2J\nforged"

// listensOn waits until a command says where it listens.
func listensOn(t *testing.T, said *lockedBuffer) string {
	t.Helper()
	waitFor(t, said, "listening on ")
	return regexp.MustCompile(`listening on (\S+)`).FindStringSubmatch(said.String())[1]
}

// callRTI connects a federate and makes its calls.
func callRTI(t *testing.T, address string, calls ...fedpb.Call) {
	t.Helper()
	c, err := fedpro.Dial(t.Context(), address, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Abort() })
	for _, call := range append([]fedpb.Call{&fedpb.CallRequest_Connect{Connect: &fedpb.Connect{}}}, calls...) {
		if _, err := c.Call(t.Context(), &fedpb.CallRequest{Call: call}); err != nil {
			t.Fatalf("%T: %v", call, err)
		}
	}
}

// holdTime joins a federation with a lookahead of 2, and advances only to 2.
func holdTime(t *testing.T, address, federation string) {
	two := &fedpb.Timed{Time: fedpb.NewUint64(math.Float64bits(2))}
	callRTI(t, address,
		&fedpb.CallRequest_JoinFederationExecutionWithName{JoinFederationExecutionWithName: &fedpb.JoinWithName{Name: hostileName, Type: "armour", Federation: federation}},
		&fedpb.CallRequest_EnableTimeRegulation{EnableTimeRegulation: two},
		&fedpb.CallRequest_TimeAdvanceRequest{TimeAdvanceRequest: two})
}

func (v *viewed) showsTheHolder(args ...string) {
	v.t.Helper()
	r := v.try(args...)
	if !regexp.MustCompile(`\ntank.*forged +armour +yes +no +2 +2 +- +-\n`).MatchString(r.stdout) || strings.Contains(r.stdout+v.stderr.String(), "\x1b") {
		v.t.Errorf("%q:\n%s%s%q", args, r.stdout, r.stderr, v.stderr.String())
	}
}

func TestStatusShowsTheFederationsOfAnRTI(t *testing.T) {
	t.Parallel()
	module := []byte(succeeds(t, "fom", "cartpole"))
	if m, err := fom.Parse("cartpole", module); err != nil || !strings.Contains(string(m.XML()), "<name>push</name>") {
		t.Fatalf("%v:\n%s", err, module)
	}
	v := startView(t, 0, "rti", "127.0.0.1:0", "--status=127.0.0.1:0")
	address := listensOn(t, &v.stderr)
	callRTI(t, address, &fedpb.CallRequest_CreateFederationExecution{CreateFederationExecution: &fedpb.Create{
		Federation: "war game", Module: &fedpb.Module{File: &fedpb.File{Name: "carts.xml", Content: module}}}})
	holdTime(t, address, "war game")
	v.showsTheHolder("status")
	v.showsTheHolder("status", "war game")
	v.says(Failed, "RTI without a model", "pause", "war game")
	if r := simnode(t.Context(), "rti", address); r.code != BadUsage || !strings.Contains(r.stderr, "another address") {
		t.Errorf("on a port in use: exit code %d: %s", r.code, r.stderr)
	}
	if code := v.end(); code != Done {
		t.Errorf("exit code %d: %s", code, v.stderr.String())
	}
}

func TestRunNamesTheFederateItWaitsForAndResumesWithoutIt(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "data")
	v := startView(t, time.Hour, "run", "cartpole", "--end", "6s", "--view=127.0.0.1:0", "--data", data, "--out", t.TempDir(),
		"--hla=127.0.0.1:0,federates=1,every=1s,settle=1h", "--insecure")
	holdTime(t, listensOn(t, &v.stderr), "simnode")
	eventually(t, func() bool {
		j := v.job()
		return strings.Contains(j.Progress.Reason, "(federate tank") && len(j.Federates) == 2 && j.Federates[1].Time == "2" &&
			slices.Equal(j.Federates[0].WaitsFor, []string{hostileName})
	})
	v.showsTheHolder("status", "job-1")
	if code := v.end(); code != Stopped || !regexp.MustCompile(`resume .* --hla \S*federates=1\S* --insecure`).MatchString(v.stderr.String()) {
		t.Fatalf("exit code %d: %s", code, v.stderr.String())
	}
	r := simnode(t.Context(), "resume", data)
	_, advice, _ := strings.Cut(r.stderr, "without it with ")
	if r.code != BadUsage || advice == "" {
		t.Fatalf("without --hla: exit code %d: %s", r.code, r.stderr)
	}
	succeeds(t, append([]string{"resume", data}, strings.Fields(advice)...)...)
}

func TestBadGatewaysAreRefusedBeforeAnythingIsWritten(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]string{
		"--insecure":                          "only to --hla",
		"--hla=":                              "must not be empty",
		"--hla=127.0.0.1:0 --hla=127.0.0.1:0": "once",
		"--hla=127.0.0.1:0,federats=1":        `"federates"`,
		"--hla=127.0.0.1:0 --dis=127.0.0.1:0": "needs a pace",
		"--dis=127.0.0.1:0,exercse=1":         `"exercise"`,
	} {
		dir := t.TempDir()
		r := simnode(t.Context(), append([]string{"run", "cartpole", "--out", filepath.Join(dir, "out"), "--data", filepath.Join(dir, "data")}, strings.Fields(flags)...)...)
		if left, _ := os.ReadDir(dir); r.code != BadUsage || !strings.Contains(r.stderr, want) || len(left) > 0 {
			t.Errorf("%s: exit code %d, with %v: %s", flags, r.code, left, r.stderr)
		}
	}
}
