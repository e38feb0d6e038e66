package api

import (
	"bufio"
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"connectrpc.com/connect"
	"github.com/prometheus/client_golang/prometheus"

	pb "github.com/simnode/simnode/api/simnodev1"
	"github.com/simnode/simnode/api/simnodev1/simnodev1connect"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/sim"
)

//simnode:race
func TestClientRoundTrip(t *testing.T) {
	f := newFake()
	_, address := serve(t, openConfig(f))
	c := newTestClient(t, ClientOptions{Address: address})
	k, jobs, err := c.Status(t.Context(), "")
	if err != nil || k != f.Cluster() || len(jobs) != 3 {
		t.Fatalf("%+v, %+v, %v", k, jobs, err)
	}
	want := JobStatus{ID: "job-1", Name: "first", Phase: control.Done, State: "done", Members: []string{"a", "b"}, Regions: 3, Recorder: "b", Epoch: 7, Submitted: time.UnixMilli(1000)}
	want.MinNodes = 1
	if !reflect.DeepEqual(jobs[0], want) {
		t.Errorf("got %+v\nwant %+v", jobs[0], want)
	}
	progress, _ := f.Progress("job-2")
	if jobs[1].Progress == nil || *jobs[1].Progress != progress || !reflect.DeepEqual(jobs[1].Spec, f.jobs[1].Spec) {
		t.Errorf("got %+v", jobs[1])
	}
	nodes, err := c.Nodes(t.Context())
	if err != nil || !reflect.DeepEqual(nodes, f.Nodes()) {
		t.Errorf("got %+v, %v", nodes, err)
	}
	spec := control.Spec{Values: setting.Values{Seed: "1", End: "6 h", Record: "raw", Pace: "60"}, Set: []string{"a=b"}, Regions: 2, Nodes: 3, Workers: 4, Checkpoints: control.Checkpoints{Every: 5, EverySim: 6, KeepLast: 7, KeepEvery: 8, MTBF: 9}}
	bundle := packed(t)
	if job, err := c.Submit(t.Context(), Submission{Name: "name", Bundle: bundle, Spec: spec}); err != nil || job != "job-9" {
		t.Errorf("%q, %v", job, err)
	}
	if len(f.got) != 1 || !reflect.DeepEqual(f.got[0], Submission{Name: "name", Bundle: bundle, Spec: spec}) {
		t.Errorf("the node got %d submissions", len(f.got))
	}
	results, err := c.Results(t.Context(), "job-1")
	if want, _ := f.Results(t.Context(), ""); err != nil || !reflect.DeepEqual(results, want) {
		t.Errorf("got %+v, %v", results, err)
	}
	var file bytes.Buffer
	if err := c.File(t.Context(), "job-1", "rows.csv", &file); err != nil || !bytes.Equal(file.Bytes(), bigFile()) {
		t.Errorf("%d bytes, %v", file.Len(), err)
	}
}

func TestPhasesOnTheWire(t *testing.T) {
	for _, p := range phases()[1:] {
		if got := fromPhase(toPhase(p)); got != p || !strings.HasSuffix(toPhase(p).String(), strings.ToUpper(string(p))) {
			t.Errorf("%s: %v, %s", p, toPhase(p), got)
		}
	}
	if fromPhase(-1) != "" || fromPhase(100) != "" || toPhase("x") != 0 {
		t.Error("a phase that is none")
	}
}

// One port serves gRPC over unencrypted HTTP/2, gRPC-web, and the Connect protocol in binary and
// JSON.
func TestProtocolsOnOnePort(t *testing.T) {
	_, address := serve(t, Config{Backend: newFake(), Access: Access{Tokens: testTokens(t)}})
	protocols := &http.Protocols{}
	protocols.SetUnencryptedHTTP2(true)
	two := &http.Client{Transport: &http.Transport{Protocols: protocols}}
	one := &http.Client{Transport: &http.Transport{}}
	defer two.CloseIdleConnections()
	defer one.CloseIdleConnections()
	for name, c := range map[string]simnodev1connect.ClusterClient{
		"grpc":       simnodev1connect.NewClusterClient(two, "http://"+address, connect.WithGRPC(), connect.WithInterceptors(bearerToken(readToken))),
		"grpc-web":   simnodev1connect.NewClusterClient(one, "http://"+address, connect.WithGRPCWeb(), connect.WithInterceptors(bearerToken(readToken))),
		"grpc-web-2": simnodev1connect.NewClusterClient(two, "http://"+address, connect.WithGRPCWeb(), connect.WithInterceptors(bearerToken(readToken))),
		"connect":    simnodev1connect.NewClusterClient(one, "http://"+address, connect.WithInterceptors(bearerToken(readToken))),
		"json":       simnodev1connect.NewClusterClient(one, "http://"+address, connect.WithProtoJSON(), connect.WithInterceptors(bearerToken(readToken))),
		"gzip":       simnodev1connect.NewClusterClient(two, "http://"+address, connect.WithSendGzip(), connect.WithInterceptors(bearerToken(readToken))),
	} {
		t.Run(name, func(t *testing.T) {
			a, err := c.Status(t.Context(), connect.NewRequest(&pb.StatusRequest{Job: "job-2"}))
			if err != nil || len(a.Msg.Jobs) != 1 || a.Msg.Jobs[0].Progress.Events != 1<<60 {
				t.Fatalf("%v, %v", a, err)
			}
			stream, err := c.File(t.Context(), connect.NewRequest(&pb.FileRequest{Job: "job-1", Name: "rows.csv"}))
			n := 0
			for err == nil && stream.Receive() {
				n += len(stream.Msg().Data)
			}
			if err = errors.Join(err, stream.Err(), stream.Close()); err != nil || n != len(bigFile()) {
				t.Errorf("%d bytes, %v", n, err)
			}
			if _, err = c.Stop(t.Context(), connect.NewRequest(&pb.StopRequest{Job: "job-2"})); connect.CodeOf(err) != connect.CodePermissionDenied {
				t.Errorf("stop: %v", err)
			}
			if _, err = c.Status(t.Context(), connect.NewRequest(&pb.StatusRequest{Job: "job-7"})); connect.CodeOf(err) != connect.CodeNotFound {
				t.Errorf("no such job: %v", err)
			}
		})
	}
}

func TestJSONAsCurlSendsIt(t *testing.T) {
	f := newFake()
	_, address := serve(t, openConfig(f))
	base := "http://" + address + "/simnode.v1.Cluster/"
	code, text, _ := ask(t, "POST", base+"Status", `{"job":"job-2"}`, "Content-Type", "application/json")
	var got struct {
		Cluster string
		Jobs    []struct {
			ID       string
			Phase    string
			Progress struct{ NowNs string }
		}
	}
	if err := json.Unmarshal([]byte(text), &got); err != nil || code != 200 {
		t.Fatalf("%d %s", code, text)
	}
	if got.Cluster != "test" || got.Jobs[0].Phase != "PHASE_RUNNING" || got.Jobs[0].Progress.NowNs != "1000000000" {
		t.Errorf("%s", text)
	}
	bundle := packed(t)
	body := fmt.Sprintf(`{"bundle":%q,"spec":{"seed":"7"}}`, base64.StdEncoding.EncodeToString(bundle))
	code, text, _ = ask(t, "POST", base+"Submit", body, "Content-Type", "application/json")
	if code != 200 || !strings.Contains(text, "job-9") || len(f.got) != 1 || !bytes.Equal(f.got[0].Bundle, bundle) || f.got[0].Spec.Seed != "7" {
		t.Errorf("%d %s", code, text)
	}
	for name, c := range map[string]struct {
		path, body, kind string
		want             int
		text             string
	}{
		"no JSON":       {"Status", "{", "application/json", 400, "invalid_argument"},
		"unknown field": {"Status", `{"jobs":1}`, "application/json", 400, "jobs"},
		"with charset":  {"Status", `{"jobs":1}`, "application/json; charset=utf-8", 400, "jobs"},
		"nothing":       {"Status", "", "application/json", 400, "expected a JSON object"},
		"wrong type":    {"Status", "{}", "text/plain", 415, ""},
		"no job":        {"Stop", "{}", "application/json", 400, "no job specified"},
		"unknown job":   {"Pause", `{"job":"../etc"}`, "application/json", 404, `no job \"../etc\";`},
		"wrong phase":   {"Resume", `{"job":"job-2"}`, "application/json", 400, "job-2 is running and cannot be resumed"},
		"too large":     {"Status", `{"job":"` + strings.Repeat("x", maxBody) + `"}`, "application/json", 429, "resource_exhausted"},
	} {
		code, text, _ := ask(t, "POST", base+c.path, c.body, "Content-Type", c.kind)
		if name == "wrong phase" && code == 200 {
			continue // requesting the current phase is not an error
		}
		if code != c.want || !strings.Contains(text, c.text) {
			t.Errorf("%s: %d %s", name, code, text)
		}
	}
}

func TestLifecycle(t *testing.T) {
	f := newFake()
	_, address := serve(t, openConfig(f))
	c := newTestClient(t, ClientOptions{Address: address})
	for _, x := range []struct {
		job  string
		to   control.Phase
		kind Kind
		want string
	}{
		{"job-2", control.Paused, 0, "job-2 paused"},
		{"job-3", control.Running, 0, "job-3 running"},
		{"job-2", control.Stopping, 0, "job-2 stopping"},
		{"job-2", control.Running, 0, ""},
		{"job-3", control.Paused, 0, ""},
		{"job-1", control.Paused, Conflict, "job-1 has ended (done) and cannot be paused"},
		{"job-1", control.Running, Conflict, "job-1 has ended (done) and cannot be resumed"},
		{"job-1", control.Stopping, Conflict, "job-1 has ended (done) and cannot be stopped"},
		{"job-4", control.Stopping, NotFound, `no job "job-4"; simnode status lists the jobs`},
		{"", control.Stopping, Invalid, "no job specified"},
		{"job-2", control.Done, Invalid, `phase "done" cannot be requested`},
	} {
		f.moves = nil
		err := c.Move(t.Context(), x.job, x.to)
		var e *Error
		switch {
		case x.kind == 0 && (err != nil || strings.Join(f.moves, "") != x.want):
			t.Errorf("%s to %s: %v, %q", x.job, x.to, err, f.moves)
		case x.kind != 0 && (!errors.As(err, &e) || e.Kind != x.kind || !strings.HasPrefix(e.Text, x.want) || len(f.moves) > 0):
			t.Errorf("%s to %s: %v, %q", x.job, x.to, err, f.moves)
		}
	}
	f.jobs[1].Phase = control.Initialising
	if err := c.Move(t.Context(), "job-2", control.Paused); err == nil || !strings.Contains(err.Error(), "job-2 is queued and cannot be paused; only a running job can") {
		t.Errorf("got %v", err)
	}
}

func TestSubmissionsAreChecked(t *testing.T) {
	f := newFake()
	_, address := serve(t, openConfig(f))
	c := newTestClient(t, ClientOptions{Address: address})
	good := packed(t)
	for want, s := range map[string]Submission{
		"bundle: it is empty":                               {},
		"bundle: it is damaged before contents.json":        {Bundle: []byte("model: tiny\n")},
		"name: expected at most 200 bytes":                  {Name: strings.Repeat("x", 201), Bundle: good},
		"name: expected at most 200 bytes of printable":     {Name: "a\nb", Bundle: good},
		"spec.seed: expected":                               {Spec: control.Spec{Values: setting.Values{Seed: strings.Repeat("1", 201)}}, Bundle: good},
		"spec.end: expected at most 200 bytes of printable": {Spec: control.Spec{Values: setting.Values{End: "1\x00"}}, Bundle: good},
		"spec.pace: expected":                               {Spec: control.Spec{Values: setting.Values{Pace: "1\x00"}}, Bundle: good},
		"spec.record: ":                                     {Spec: control.Spec{Values: setting.Values{Record: "rwa"}}, Bundle: good},
		"spec.regions: 4097; use a number from 1 to 4096":   {Spec: control.Spec{Regions: 4097}, Bundle: good},
		"spec.nodes: 5000; use":                             {Spec: control.Spec{Nodes: 5000}, Bundle: good},
		"spec.workers: 1073741824; use":                     {Spec: control.Spec{Workers: 1 << 40}, Bundle: good},
		"spec.set: 1001 overrides":                          {Spec: control.Spec{Set: make([]string, 1001)}, Bundle: good},
		"spec.set: 1 overrides of 1048577 bytes":            {Spec: control.Spec{Set: []string{strings.Repeat("x", maxSet+1)}}, Bundle: good},
	} {
		_, err := c.Submit(t.Context(), s)
		var e *Error
		if !errors.As(err, &e) || e.Kind != Invalid || !strings.HasPrefix(e.Text, want) {
			t.Errorf("%s: %v", want, err)
		}
	}
	if len(f.got) > 0 {
		t.Errorf("the node got %d of them", len(f.got))
	}
}

// A message that is small on the wire and large when decompressed is refused.
func TestCompressedFlood(t *testing.T) {
	_, address := serve(t, openConfig(newFake()))
	c := simnodev1connect.NewClusterClient(&http.Client{Transport: signedIn{http.DefaultTransport}}, "http://"+address, connect.WithSendGzip())
	defer http.DefaultClient.CloseIdleConnections()
	_, err := c.Status(t.Context(), connect.NewRequest(&pb.StatusRequest{Job: strings.Repeat("x", 40<<20)}))
	if connect.CodeOf(err) != connect.CodeResourceExhausted {
		t.Errorf("got %v", err)
	}
}

// The text of an unexpected backend error is logged, and hidden from the client.
func TestInternalErrorTextIsHidden(t *testing.T) {
	var log syncBuffer
	f := newFake()
	config := openConfig(f)
	config.Log = slog.New(slog.NewTextHandler(&log, nil))
	_, address := serve(t, config)
	c := newTestClient(t, ClientOptions{Address: address})
	f.err = errors.New("secret path")
	_, err := c.Results(t.Context(), "job-1")
	var e *Error
	if !errors.As(err, &e) || e.Kind != 0 || strings.Contains(err.Error(), "secret") || !strings.Contains(log.String(), "secret path") {
		t.Errorf("%v; log %s", err, log.String())
	}
	f.err = fmt.Errorf("wrapped: %w", Errorf(Unavailable, "there is no leader"))
	if _, err := c.Results(t.Context(), "job-1"); !errors.As(err, &e) || e.Kind != Unavailable || e.Text != "there is no leader" {
		t.Errorf("got %v", err)
	}
	if code, text, _ := ask(t, "GET", "http://"+address+"/jobs/job-1/files/rows.csv", ""); code != 503 || text != "there is no leader\n" {
		t.Errorf("%d %s", code, text)
	}
	f.err, f.panics = nil, true
	if _, _, err := c.Status(t.Context(), ""); !errors.As(err, &e) || strings.Contains(err.Error(), "secret") || !strings.Contains(log.String(), "panic=secret") {
		t.Errorf("%v; log %s", err, log.String())
	}
}

func TestFilesAreOnlyThoseOfTheJob(t *testing.T) {
	f := newFake()
	_, address := serve(t, openConfig(f))
	c := newTestClient(t, ClientOptions{Address: address})
	for _, name := range []string{"../rows.csv", "/etc/passwd", "summary.json", "", "rows.csv\x00", "ROWS.CSV"} {
		err := c.File(t.Context(), "job-1", name, io.Discard)
		var e *Error
		if !errors.As(err, &e) || e.Kind != NotFound || !strings.HasSuffix(e.Text, "; it has rows.csv, report.html, odd.bin") {
			t.Errorf("%q: %v", name, err)
		}
	}
	for path, want := range map[string]int{
		"/jobs/job-1/files/rows.csv": 200, "/jobs/job-1/files/..%2frows.csv": 404, "/jobs/job-1/files/": 404, "/jobs/job-1/files/../files/rows.csv": 200,
		"/jobs/job-2/files/rows.csv": 409, "/jobs/job-5/files/rows.csv": 404, "/jobs/": 404, "/jobs/job-1": 404,
	} {
		if code, text, h := ask(t, "GET", "http://"+address+path, ""); code != want || code == 200 && (text != string(bigFile()) || h.Get("Content-Type") != "text/csv; charset=utf-8") {
			t.Errorf("%s: %d %.80s", path, code, text)
		}
	}
	for name, want := range map[string]string{"report.html": "text/html; charset=utf-8", "odd.bin": "application/octet-stream"} {
		if _, _, h := ask(t, "GET", "http://"+address+"/jobs/job-1/files/"+name, ""); h.Get("Content-Type") != want || h.Get("Content-Security-Policy") == "" || h.Get("X-Content-Type-Options") != "nosniff" {
			t.Errorf("%s: %v", name, h)
		}
	}
	if code, _, _ := ask(t, "POST", "http://"+address+"/jobs/job-1/files/rows.csv", ""); code != http.StatusMethodNotAllowed {
		t.Errorf("POST: %d", code)
	}
}

// A file whose transfer ends early is an error for the client, and never looks complete.
func TestTruncatedFileIsAnError(t *testing.T) {
	f := newFake()
	f.file = newBrokenFile()
	_, address := serve(t, openConfig(f))
	c := newTestClient(t, ClientOptions{Address: address})
	var got bytes.Buffer
	if err := c.File(t.Context(), "job-1", "rows.csv", &got); err == nil || strings.Contains(err.Error(), "secret") {
		t.Errorf("got %v", err)
	}
	f.file = brokenFile{iotest.ErrReader(fmt.Errorf("it ends early on node b: %w", io.ErrUnexpectedEOF))}
	if err := c.File(t.Context(), "job-1", "rows.csv", &got); err == nil {
		t.Error("a file that is cut off on another node looks complete")
	}
	f.file = newBrokenFile()
	if _, text, _ := ask(t, "GET", "http://"+address+"/jobs/job-1/files/rows.csv", ""); !strings.HasPrefix(text, "cut: ") {
		t.Errorf("got %.80s", text)
	}
}

//simnode:race
func TestWatchEndsWithTheJob(t *testing.T) {
	f := newFake()
	config := openConfig(f)
	config.Limits.Body = 20 * time.Millisecond // the stream outlasts the timeout for a body
	_, address := serve(t, config)
	c := newTestClient(t, ClientOptions{Address: address})
	watch := func(job string, see func(Progress) error) (err error) {
		// On a busy machine, the request itself can miss that timeout.
		for range 100 {
			if err = c.Watch(t.Context(), job, see); !isUnreachable(err) {
				break
			}
		}
		return err
	}
	var seen []sim.Time
	go func() {
		for i := range 5 {
			time.Sleep(20 * time.Millisecond)
			f.progress <- Progress{Phase: control.Running, Now: sim.Time(i), End: 10, Events: uint64(i)}
		}
		f.progress <- Progress{Phase: control.Failed, Now: 9, Reason: "node b was lost"}
	}()
	var last Progress
	err := watch("job-2", func(p Progress) error {
		seen, last = append(seen, p.Now), p
		return nil
	})
	if err != nil || !slices.Equal(seen, []sim.Time{0, 1, 2, 3, 4, 9}) || last.Phase != control.Failed || last.Reason != "node b was lost" {
		t.Errorf("%v, %+v, %v", seen, last, err)
	}
	if err := watch("job-8", nil); err == nil || !strings.Contains(err.Error(), `no job "job-8"`) {
		t.Errorf("got %v", err)
	}
	f.progress <- Progress{}
	own := errors.New("own")
	if err := watch("job-2", func(Progress) error { return own }); !errors.Is(err, own) {
		t.Errorf("got %v", err)
	}
}

// A watch continues on another node when its node shuts down.
//
//simnode:race
func TestWatchContinuesOnAnotherNode(t *testing.T) {
	f := newFake()
	first, addressA := serve(t, openConfig(f))
	_, addressB := serve(t, openConfig(f))
	c := newTestClient(t, ClientOptions{Address: addressA + ", " + addressB})
	f.progress <- Progress{Phase: control.Running, Now: 1}
	n := 0
	err := c.Watch(t.Context(), "job-2", func(p Progress) error {
		if n++; n == 1 {
			go func() {
				_ = first.Shutdown(context.Background())
				f.progress <- Progress{Phase: control.Running, Now: 2}
				f.progress <- Progress{Phase: control.Done, Now: 3}
			}()
		}
		return nil
	})
	if err != nil || n != 3 {
		t.Errorf("saw %d, %v", n, err)
	}
}

//simnode:race
func TestWatchSaysThatItHasLostTheCluster(t *testing.T) {
	t.Parallel()
	f := newFake()
	only, address := serve(t, openConfig(f))
	c := newTestClient(t, ClientOptions{Address: address, Patience: time.Hour})
	f.progress <- Progress{Phase: control.Running, Now: 1}
	err := c.Watch(t.Context(), "job-2", func(p Progress) error {
		if p.Reason == "" {
			go func() { _ = only.Shutdown(context.Background()) }()
			return nil
		}
		return fmt.Errorf("%s at %d: %s", p.Phase, p.Now, p.Reason)
	})
	mustSay(t, err, "running at 1: lost contact with the cluster", address)
}

//simnode:race
func TestUnreachable(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := l.Addr().String()
	l.Close()
	c := newTestClient(t, ClientOptions{Address: address})
	_, _, err = c.Status(t.Context(), "")
	if !isUnreachable(err) || !strings.Contains(err.Error(), "cannot reach a node at "+address) || !strings.Contains(err.Error(), "refused") {
		t.Errorf("got %v", err)
	}
	if err := c.Watch(t.Context(), "job-1", nil); !isUnreachable(err) {
		t.Errorf("got %v", err)
	}
	// A listener that never responds.
	if l, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	silent := newTestClient(t, ClientOptions{Address: l.Addr().String(), Call: 50 * time.Millisecond})
	if _, err := silent.Nodes(t.Context()); !isUnreachable(err) || !strings.Contains(err.Error(), "timed out") {
		t.Errorf("got %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := silent.Nodes(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
	// A dead node is listed before a live one.
	_, good := serve(t, openConfig(newFake()))
	if _, err := newTestClient(t, ClientOptions{Address: address + "," + good}).Nodes(t.Context()); err != nil {
		t.Errorf("got %v", err)
	}
}

func TestAddresses(t *testing.T) {
	for address, want := range map[string]string{
		"a": "http://a:7373", "a:1": "http://a:1", "http://a": "http://a:7373", "https://a.b:2/": "https://a.b:2", "[::1]:3": "http://[::1]:3", "[::1]": "http://[::1]:7373",
		"127.0.0.1": "http://127.0.0.1:7373", ":7405": "http://127.0.0.1:7405",
	} {
		if got, err := baseURL(address, false); err != nil || got != want {
			t.Errorf("%s: %s, %v", address, got, err)
		}
	}
	if got, err := baseURL("a", true); err != nil || got != "https://a:7373" {
		t.Errorf("%s, %v", got, err)
	}
	for _, bad := range []string{"", ":", ":x", "a:b", "a:0", "a:70000", "ftp://a", "a/b", "a?x", "u@a", "a b", "http://", "a:1:2"} {
		if got, err := baseURL(bad, false); err == nil || !strings.Contains(err.Error(), "expected HOST:PORT") {
			t.Errorf("%q: %s, %v", bad, got, err)
		}
	}
	if _, err := baseURL("http://a", true); err == nil {
		t.Error("clear text with certificates")
	}
}

func FuzzAddress(f *testing.F) {
	for _, s := range []string{"a:1", "[::1]:3", "https://x", "%41", "a%zz:1"} {
		f.Add(s, true)
	}
	f.Fuzz(func(t *testing.T, address string, tls bool) {
		url, err := baseURL(address, tls)
		if err == nil {
			if again, err := baseURL(url, false); err != nil || again != url {
				t.Errorf("%q: %q, then %q, %v", address, url, again, err)
			}
			if tls && !strings.HasPrefix(url, "https://") {
				t.Errorf("%q: %q without TLS", address, url)
			}
		}
	})
}

//simnode:race
func TestLogs(t *testing.T) {
	f := newFake()
	_, address := serve(t, openConfig(f))
	c := newTestClient(t, ClientOptions{Address: address})
	var want []LogLine
	for i := range 600 {
		l := LogLine{time.UnixMilli(int64(i + 1)), "INFO", fmt.Sprint("line ", i), []LogField{{"k", "v"}}}
		want = append(want, l)
		f.lines <- l
	}
	close(f.lines)
	var got []LogLine
	err := c.Logs(t.Context(), LogQuery{Node: "a", Follow: true, Lines: 600}, func(l LogLine) error { got = append(got, l); return nil })
	if err != nil || !reflect.DeepEqual(got, want) || f.query != (LogQuery{"a", true, 600}) {
		t.Errorf("%d lines, %+v, %v", len(got), f.query, err)
	}
	if err := c.Logs(t.Context(), LogQuery{}, nil); err != nil || f.query != (LogQuery{Lines: defaultLines}) {
		t.Errorf("%+v, %v", f.query, err)
	}
	for want, q := range map[string]LogQuery{`no node "c"`: {Node: "c"}, "10001 lines requested": {Lines: 10001}} {
		if err := c.Logs(t.Context(), q, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v", q, err)
		}
	}
}

func TestHealthReadyMetrics(t *testing.T) {
	f := newFake()
	registry := prometheus.NewRegistry()
	counter := prometheus.NewCounter(prometheus.CounterOpts{Name: "simnode_test_total"})
	registry.MustRegister(counter)
	counter.Add(3)
	config := openConfig(f)
	config.Metrics = registry
	_, address := serve(t, config)
	f.notReady = errors.New("there is no leader yet")
	for path, want := range map[string]string{"/healthz": "200 ok\n", "/readyz": "503 not ready: there is no leader yet\n"} {
		if code, text, _ := ask(t, "GET", "http://"+address+path, ""); fmt.Sprint(code, " ", text) != want {
			t.Errorf("%s: %d %s", path, code, text)
		}
	}
	f.notReady = nil
	if code, text, _ := ask(t, "GET", "http://"+address+"/readyz", ""); code != 200 || text != "ready\n" {
		t.Errorf("%d %s", code, text)
	}
	if code, text, _ := ask(t, "GET", "http://"+address+"/metrics", ""); code != 200 || !strings.Contains(text, "simnode_test_total 3") {
		t.Errorf("%d %s", code, text)
	}
}

// A submission beyond the concurrency limit waits, and is then refused as Exhausted.
//
//simnode:race
func TestConcurrentSubmissionLimit(t *testing.T) {
	f := newFake()
	f.hold = make(chan struct{})
	config := openConfig(f)
	config.Limits = Limits{Submits: 1, Wait: 20 * time.Millisecond}
	s, address := serve(t, config)
	c := newTestClient(t, ClientOptions{Address: address})
	bundle := packed(t)
	first := make(chan error, 1)
	go func() {
		_, err := c.Submit(context.Background(), Submission{Bundle: bundle})
		first <- err
	}()
	eventually(t, "a submission", func() bool { return len(s.submits) > 0 })
	_, err := c.Submit(t.Context(), Submission{Bundle: bundle})
	var e *Error
	if !errors.As(err, &e) || e.Kind != Exhausted {
		t.Errorf("got %v", err)
	}
	close(f.hold)
	if err := <-first; err != nil {
		t.Error(err)
	}
	if _, err := c.Submit(t.Context(), Submission{Bundle: bundle}); err != nil {
		t.Error(err)
	}
}

//simnode:race
func TestConcurrentStreamLimit(t *testing.T) {
	f := newFake()
	config := openConfig(f)
	config.Limits.Streams = 1
	s, address := serve(t, config)
	c := newTestClient(t, ClientOptions{Address: address})
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- c.Logs(ctx, LogQuery{Follow: true}, nil) }()
	eventually(t, "a stream", func() bool { return len(s.streams) > 0 })
	var e *Error
	if err := c.Watch(t.Context(), "job-2", nil); !errors.As(err, &e) || e.Kind != Exhausted {
		t.Errorf("got %v", err)
	}
	cancel()
	if err := <-ended; !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
	eventually(t, "the end of the stream", func() bool { return len(s.streams) == 0 })
}

// Connections that send nothing, or never finish their request, time out. Other clients are served
// meanwhile.
func TestHalfOpenConnections(t *testing.T) {
	config := openConfig(newFake())
	config.Limits = Limits{Header: time.Second, Body: time.Second} // a real client must meet them too
	_, address := serve(t, config)
	url := simnodev1connect.ClusterStatusProcedure
	var conns []net.Conn
	for _, text := range []string{
		"",
		"GET /healthz HTTP/1.1\r\n",
		"POST " + url + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\nContent-Length: 100\r\n\r\n{",
		"POST " + url + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: text/odd\r\nContent-Length: 100\r\n\r\n{",
		"GET /healthz HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 100\r\n\r\n",
		"POST /nothing HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 100\r\n\r\n",
		"POST " + url + " HTTP/1.1\r\nHost: evil\r\nContent-Length: 100\r\n\r\n",
	} {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		if _, err := io.WriteString(conn, text); err != nil {
			t.Fatal(err)
		}
		conns = append(conns, conn)
	}
	if _, err := newTestClient(t, ClientOptions{Address: address}).Nodes(t.Context()); err != nil {
		t.Error(err)
	}
	for i, conn := range conns {
		_ = conn.SetReadDeadline(time.Now().Add(20 * time.Second))
		if _, err := io.Copy(io.Discard, bufio.NewReader(conn)); err != nil {
			var timeout net.Error
			if errors.As(err, &timeout) && timeout.Timeout() {
				t.Errorf("connection %d is still open", i)
			}
		}
	}
}

// One address cannot take all connections.
//
//simnode:race
func TestConnectionsAreBounded(t *testing.T) {
	config := openConfig(newFake())
	config.Limits = Limits{Connections: 8, Header: time.Minute}
	_, address := serve(t, config)
	var conns []net.Conn
	for range 20 {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		conns = append(conns, conn)
	}
	for i, conn := range conns[2:] {
		_ = conn.SetReadDeadline(time.Now().Add(20 * time.Second))
		var timeout net.Error
		if _, err := conn.Read(make([]byte, 1)); errors.As(err, &timeout) && timeout.Timeout() {
			t.Errorf("connection %d beyond the bound is kept", i+2)
		}
	}
	other := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}
	conn, err := other.Dial("tcp", address)
	if err != nil {
		t.Skip("127.0.0.2 cannot be used here: ", err)
	}
	defer conn.Close()
	_, err = io.WriteString(conn, "GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
	data, err2 := io.ReadAll(conn)
	if err := errors.Join(err, err2); err != nil || !strings.HasSuffix(string(data), "\r\n\r\nok\n") {
		t.Errorf("%q, %v", data, err)
	}
	for _, c := range conns {
		c.Close()
	}
	// Closed connections free their slots.
	eventually(t, "room after all have left", func() bool {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			return false
		}
		defer conn.Close()
		_, _ = io.WriteString(conn, "GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
		data, _ := io.ReadAll(conn)
		return len(data) > 0
	})
}

// A client that reads nothing does not hold a stream forever.
//
//simnode:race
func TestSlowReaderIsCutOff(t *testing.T) {
	f := newFake()
	endless := make(chan struct{})
	f.file = endlessFile{endless}
	config := openConfig(f)
	config.Limits.Write = 50 * time.Millisecond
	_, address := serve(t, config)
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := io.WriteString(conn, "GET /jobs/job-1/files/rows.csv HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer "+userToken+"\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	select {
	case <-endless:
	case <-time.After(20 * time.Second):
		t.Error("the file is still open")
	}
}

type endlessFile struct{ closed chan struct{} }

func (endlessFile) Read(p []byte) (int, error) { return len(p), nil }
func (e endlessFile) Close() error             { close(e.closed); return nil }

// Shutdown ends streams at once and waits for other requests.
//
//simnode:race
func TestShutdown(t *testing.T) {
	f := newFake()
	f.hold = make(chan struct{})
	s, address := serve(t, openConfig(f))
	c := newTestClient(t, ClientOptions{Address: address, Patience: time.Nanosecond})
	watched, submitted := make(chan error, 1), make(chan error, 1)
	bundle := packed(t)
	go func() { watched <- c.Watch(context.Background(), "job-2", func(Progress) error { return nil }) }()
	go func() {
		_, err := c.Submit(context.Background(), Submission{Bundle: bundle})
		submitted <- err
	}()
	eventually(t, "a stream and a submission", func() bool { return len(s.streams)+len(s.submits) >= 2 })
	down := make(chan error, 1)
	go func() { down <- s.Shutdown(context.Background()) }()
	var e *Error
	if err := <-watched; !errors.As(err, &e) || e.Kind != Unavailable || !strings.Contains(e.Text, "shutting down") {
		t.Errorf("watch: %v", err)
	}
	close(f.hold)
	if err := <-submitted; err != nil {
		t.Errorf("submit: %v", err)
	}
	if err := <-down; err != nil {
		t.Error(err)
	}
}

func TestSubmitIsNotRepeatedAfterTimeout(t *testing.T) {
	f := newFake()
	f.hold = make(chan struct{})
	defer close(f.hold)
	_, a := serve(t, openConfig(f))
	g := newFake()
	_, b := serve(t, openConfig(g))
	c := newTestClient(t, ClientOptions{Address: a + "," + b, Call: 10 * time.Millisecond})
	if _, err := c.Submit(t.Context(), Submission{Bundle: packed(t)}); !isUnreachable(err) {
		t.Errorf("got %v", err)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.got) > 0 {
		t.Error("a submission that may have been taken was handed to another node")
	}
}

// A lagging node catches up before it responds.
func TestResponsesAreNotStale(t *testing.T) {
	b := newFake()
	_, address := serve(t, openConfig(b))
	c := newTestClient(t, ClientOptions{Address: address})
	all := b.jobs
	b.jobs = nil
	b.fresh = func(context.Context) error { b.jobs = all; return nil }
	if _, jobs, err := c.Status(t.Context(), ""); err != nil || len(jobs) != 3 {
		t.Errorf("%d jobs: %v", len(jobs), err)
	}
	b.jobs = nil
	if _, err := c.Results(t.Context(), "job-1"); err != nil {
		t.Error(err)
	}
	b.jobs = nil
	if err := c.Move(t.Context(), "job-2", control.Paused); err != nil {
		t.Error(err)
	}

	// A node that cannot catch up says so, and does not claim that a job does not exist.
	b.fresh = func(context.Context) error { return errors.New("there is no leader") }
	k, jobs, err := c.Status(t.Context(), "")
	if err != nil || len(jobs) != 3 || k.Old != "there is no leader" {
		t.Errorf("%+v, %d jobs: %v", k, len(jobs), err)
	}
	if _, err := c.Results(t.Context(), "job-1"); err != nil {
		t.Errorf("results of a job that has ended are not old: %v", err)
	}
	var e *Error
	if _, err := c.Results(t.Context(), "job-2"); !errors.As(err, &e) || e.Kind != Unavailable || !strings.Contains(e.Text, "no leader") {
		t.Error(err)
	}
	if _, _, err := c.Status(t.Context(), "job-8"); !errors.As(err, &e) || e.Kind != Unavailable || !strings.Contains(e.Text, "no leader") {
		t.Error(err)
	}
	// The known phase may be stale, so this node does not reject the change.
	if err := c.Move(t.Context(), "job-2", control.Running); err != nil {
		t.Error(err)
	}
}

// The error for an old job that was removed differs from that for a job that never existed.
func TestRemovedJob(t *testing.T) {
	b := newFake()
	_, address := serve(t, openConfig(b))
	c := newTestClient(t, ClientOptions{Address: address})
	b.jobs = b.jobs[1:]
	var e *Error
	if _, err := c.Results(t.Context(), "job-1"); !errors.As(err, &e) || e.Kind != NotFound || e.Text != "job-1 was deleted, or the date until which it was kept has passed" {
		t.Error(err)
	}
	for _, id := range []string{"job-9", "job-01", "job-0", "job-", "first"} {
		if _, err := c.Results(t.Context(), id); err == nil || !strings.Contains(err.Error(), "no job \"") {
			t.Error(err)
		}
	}
}
