package feed

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/text/encoding/unicode"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

const second = sim.Time(sim.Second)

func TestLinesAsPeopleWriteThemGiveTheSameInputs(t *testing.T) {
	const plain = "time,n,speed,text\n1.5,1,2.5,\"é, \"\"b\"\"\"\n3,2,,\n"
	wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(plain)
	want := []heard{{second * 3 / 2, 1, 2.5, `é, "b"`}, {3 * second, 2, 0, ""}}
	for name, c := range map[string]struct{ options, text string }{
		"plain":        {"", plain},
		"BOM and CRLF": {"", "\ufeff" + strings.ReplaceAll(plain, "\n", "\r\n") + "\r\n,,,\r\n\x1a"},
		"CR":           {"", strings.TrimSuffix(strings.ReplaceAll(plain, "\n", "\r"), "\r")},
		"UTF-16":       {"", wide},
		"semicolons":   {"", "sep=;\nTime; N; Speed; Text;\n1,5; 1; 2,5; é, \"b\";\n3;2;;\n"},
		"joined tabs":  {"", "# a log\ntime\tn\tspeed [km/h]\ttext\n1500ms\t1\t9\té, \"b\"\n\ufefftime\tn\tspeed [km/h]\ttext\n3 s\t2\t\t\n"},
		"JSON":         {"", `{"time":1.5,"n":1,"speed":"9 km/h","text":"é, \"b\""}` + "\n" + `{"time_ns":3000000000,"entity":1,"input":"say","values":{"n":2,"text":null}}`},
		"dates":        {"", "time,n,speed,text\n2020-06-30T02:00:01.5,1,2.5,\"é, \"\"b\"\"\"\n2020-06-30 00:00:03Z,2,,\n"},
		"Unix times":   {"", "time,n,speed,text\n1593475201500,1,2.5,\"é, \"\"b\"\"\"\n1593475203,2,,\n"},
		"mapped": {",entity=log,input=say,time=T:us,n=ID,speed=v.abs:km/h,text=N",
			`{"t":1593475201500000,"id":1,"v":{"abs":9},"n":"é, \"b\""}` + "\n" + `{"t":3000000,"id":2}`},
	} {
		t.Run(name, func(t *testing.T) {
			x := newTrial(t, "start: 2020-06-30 02:00+02:00\nend: 10 s").start(0)
			counts, got := x.play(x.open(x.write("lines", c.text)+c.options, nil))()
			if !slices.Equal(got, want) || counts != (Counts{Lines: 2, Applied: 2}) || len(x.said) > 0 {
				t.Errorf("got %v, %v and the messages %q", got, counts, x.said)
			}
		})
	}
}

func TestALineThatIsNotUTF8IsBad(t *testing.T) {
	var s splitter
	lines := s.split([]byte("Győr\nGy\xf5r\nG\x00y\x00\n"))
	if len(lines) != 3 || lines[0].problem != nil || lines[1].problem == nil || lines[2].problem == nil {
		t.Errorf("got %+v", lines)
	}
}

func TestBadLinesAreCountedAndTheFirstNamed(t *testing.T) {
	x := newTrial(t, "end: 10 s").start(0)
	text := "a title\ntime,n,colour\n1,1,red\n\n2,2\n2,x,red\nsoon,3,red\n" + strings.Repeat("y", 3*maxLine) + "\n3,\"4,red\n{\"n\":\n" +
		`{"n":5,"entity":"nobody"}` + "\n" + `{"n":[6]}` + "\n" + `{"time":4,"n":7,"colour":1,"size":2}` + "\n" + `{"n":8,"size":2}` + "\n11,9,red\n"
	counts, got := x.play(x.open(x.write("lines", text), nil))()
	want := []heard{{At: second, N: 1}, {At: 4 * second, N: 7}, {At: 4 * second, N: 8}}
	if !slices.Equal(got, want) || counts != (Counts{Lines: 12, Applied: 3, Bad: 9, Unreached: 1, FirstUnreached: 11 * second}) {
		t.Errorf("got %v and %+v", got, counts)
	}
	x.hasSaid(`line 1 is bad: "a title" is neither`, "line 5 is bad: it has 2 cells", `line 7 is bad: its time "soon"`,
		"line 8 is bad: it is longer than 16 KiB", "line 9 is bad: its quotes", "only counted", `"colour"`, `"size"`)
}

func TestRefusalsNameTheirLines(t *testing.T) {
	x := newTrial(t, "end: 10 s").start(0)
	counts, _ := x.play(x.open("-", strings.NewReader("n,entity\n1,log\n2,lag\nx,log\n")))()
	x.hasSaid(`line 3 is bad: input say for "lag": unknown entity`, `line 4 is bad: input say for "log": n:`)
	if counts != (Counts{Lines: 3, Applied: 1, Bad: 2}) {
		t.Errorf("got %+v", counts)
	}
}

// recording returns n lines over 50 s that are a little out of order, and their inputs.
func recording(n int) (lines []string, want []heard) {
	random := rand.New(rand.NewPCG(1, 2))
	for i := range n {
		at := sim.Time(i*50_000/n+random.IntN(500)) * sim.Time(sim.Millisecond)
		lines = append(lines, fmt.Sprintf("%d ms,%d\n", at/sim.Time(sim.Millisecond), i))
		want = append(want, heard{At: at, N: int64(i)})
	}
	slices.SortStableFunc(want, func(a, b heard) int { return int(a.At - b.At) })
	return lines, want
}

func TestRecordingIsPlayedAtThePaceAndNeverLate(t *testing.T) {
	tier.Slow(t)
	lines, want := recording(3 * windowLines)
	lines[100] += "59 s,-1\n" // it holds up none of those behind it
	text := "time,n\n" + strings.Join(lines, "")
	want = append(want, heard{At: 59 * second, N: -1})
	for _, pace := range []float64{0, 20} {
		for _, source := range []string{"-", "file"} {
			synctest.Test(t, func(t *testing.T) {
				x := newTrial(t, "end: 60 s").start(pace)
				began := time.Now()
				spec := source
				if source == "file" {
					spec = x.write("lines", text)
				} else if pace == 0 {
					spec += ",delay=1s"
				}
				counts, got := x.play(x.open(spec, strings.NewReader(text)))()
				if took := time.Since(began); !slices.Equal(got, want) || counts.Late > 0 || pace > 0 && (took < 3*time.Second || took > 3300*time.Millisecond) {
					t.Errorf("%s at pace %v: %v after %v", source, pace, counts, took)
				}
			})
		}
	}
}

// endless is a source that never runs out of one line.
type endless struct{ read int }

func (e *endless) Read(p []byte) (int, error) {
	const text = `{"time":"1 h","n":1}` + "\n"
	n := copy(p, strings.Repeat(text, len(p)/len(text)))
	e.read += n
	return n, nil
}

//simnode:race
func TestLinesFromTheFutureWaitInTheirSource(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x, source := newTrial(t, "end: 2 h").start(1), &endless{}
		f, done := x.open("-", source), make(chan Counts)
		go func() {
			counts, _ := f.Play(t.Context(), x.host())
			done <- counts
		}()
		time.Sleep(2 * time.Second)
		must(t, x.run.Stop(t.Context()))
		counts := <-done
		synctest.Wait()
		if source.read > 1<<20 || counts != (Counts{Unreached: max(counts.Unreached, windowLines), FirstUnreached: 3600 * second, Unread: true}) {
			t.Errorf("%d bytes were read: %v", source.read, counts)
		}
	})
}

//simnode:race
func TestTimePassesWithoutLinesAndFollowsPausesAndThePace(t *testing.T) {
	for late, want := range map[string]string{"apply": "1 2 3 4", "drop": "1 3 4"} {
		synctest.Test(t, func(t *testing.T) {
			x := newTrial(t, "end: 60 s").start(1)
			r, w := io.Pipe()
			defer w.Close()
			wait := x.play(x.open("-,late="+late, r))
			time.Sleep(time.Second) // the pace starts once the feed has waited for a first line
			time.Sleep(5 * time.Second)
			fmt.Fprintln(w, `{"n":1}`+"\n"+`{"n":2,"time":2}`)
			time.Sleep(time.Second)
			must(t, x.run.Pause(t.Context()))
			time.Sleep(time.Minute)
			fmt.Fprintln(w, `{"n":3}`)
			must(t, x.run.SetPace(t.Context(), 10))
			x.mu.Lock()
			x.pace = 10
			x.mu.Unlock()
			must(t, x.run.Continue(t.Context()))
			time.Sleep(2 * time.Second)
			fmt.Fprintln(w, `{"n":4}`)
			counts, got := wait()
			if numbers(got) != want || counts.Late != 1 || counts.Lines != 4 {
				t.Fatalf("late=%s: got %v and %v", late, got, counts)
			}
			for _, h := range got {
				if at := map[int64]float64{1: 5, 2: 5, 3: 6, 4: 26}[h.N]; h.At.Seconds() < at-0.1 || h.At.Seconds() > at*1.05 {
					t.Errorf("line %d took effect at %v, not about %v s", h.N, h.At, at)
				}
			}
			x.hasSaid("line 2 is late")
		})
	}
}

func TestLiveLinesAreOnTimeWithinTheDelay(t *testing.T) {
	for _, c := range []struct {
		options, start string
		lag            time.Duration
		late           bool
	}{
		{"", "", 0, false}, {",origin=first", "start: 1999-01-01\n", 0, false}, {",origin=now", "", 0, false},
		{",origin=now", "", 2 * time.Second, true}, {",origin=now,delay=2s", "", 2 * time.Second, false},
		{"", "start: 2000-01-01\n", 2 * time.Second, true}, {",delay=2.2s", "start: 2000-01-01\n", 2 * time.Second, false},
	} {
		synctest.Test(t, func(t *testing.T) { // its clock starts at 2000-01-01
			x := newTrial(t, c.start+"end: 12 s").start(1)
			r, w := io.Pipe()
			wait := x.play(x.open("-"+c.options, r))
			time.Sleep(c.lag)
			for i := range 8 {
				time.Sleep(730 * time.Millisecond)
				fmt.Fprintf(w, `{"n":%d,"time":%q}`+"\n", i, time.Now().Add(-c.lag).Format(time.RFC3339Nano))
			}
			w.Close()
			counts, got := wait()
			if len(got) != 8 || (counts.Late > 0) != c.late || !c.late && got[7].At-got[0].At != 7*730*sim.Time(sim.Millisecond) {
				t.Errorf("%+v: got %v and %v", c, got, counts)
			}
		})
	}
}

//simnode:race
func TestGrowingFileIsFollowedThroughTruncationAndRotation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newTrial(t, "end: 10 s").start(1)
		wait := x.play(x.open(x.write("log", ""), nil))
		for _, change := range []func(){
			func() { x.append("log", "n,text\n1,a\n2") },
			func() { x.append("log", "2,b\n9") },
			func() { x.write("log", "3,a line that is longer than the file was\n") },
			func() { must(t, os.Rename(x.path("log"), x.path("old"))); x.write("log", "") },
			func() { x.append("old", "4,d\n"); x.write("log", "text;n\ne;5\nf;6") },
		} {
			time.Sleep(time.Second + pollEvery/2)
			change()
		}
		if counts, got := wait(); numbers(got) != "1 22 3 4 5" || counts.Bad != 1 {
			t.Errorf("got %v and %v", got, counts)
		}
		x.hasSaid("line 4 is bad: it is truncated", "file was truncated", "file was replaced", "not end with a newline")
	})
}

// The run stays while the feed dies at each of its calls in turn, as if its journal were resumed.
func TestNoLineOfAFileIsLostOrAppliedTwiceWhereverTheFeedDies(t *testing.T) {
	lines, _ := recording(60)
	for i := range lines {
		lines[i] = "1593475" + fmt.Sprint(200+i*5/6) + lines[i][strings.Index(lines[i], ","):]
	}
	lines[10] += "bad\n1593475209,x\n"
	text := "time,n\n" + strings.Join(lines, "")
	var want []heard
	for _, calls := range []int{1000, 3, 4, 5, 6, 7} {
		synctest.Test(t, func(t *testing.T) {
			x := newTrial(t, "end: 60 s").start(50)
			path, err := x.write("lines", text), io.ErrUnexpectedEOF
			for attempt := 0; errors.Is(err, io.ErrUnexpectedEOF); attempt++ {
				h := x.host()
				h.Run = &failing{h.Run, calls + attempt/4, attempt%2 == 1}
				_, err = x.open(path, nil).Play(t.Context(), h)
			}
			must(t, err)
			if got := x.heard(); want == nil && len(got) == 60 {
				want = got
			} else if !slices.Equal(got, want) {
				t.Errorf("with %d calls an attempt: got %v, not %v", calls, got, want)
			}
		})
	}
}

//simnode:race
func TestFileThatWasRotatedIsResumedAtItsOwnLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := newTrial(t, "end: 20 s").start(1)
		path := x.write("log", "n,text\n1,a\n2,b\n")
		attempt := func(meanwhile func()) {
			h, done := x.host(), make(chan error)
			h.Run = &failing{Run: h.Run, left: 40}
			f := x.open(path, nil)
			go func() {
				_, err := f.Play(t.Context(), h)
				done <- err
			}()
			time.Sleep(time.Second)
			meanwhile()
			<-done
		}
		attempt(func() { x.write("log", "3,c\n") })
		x.append("log", "4,d\n")
		attempt(func() {})
		x.write("log", "5,e\n")
		if _, got := x.play(x.open(path, nil))(); numbers(got) != "1 2 3 4 5" {
			t.Errorf("got %v", got)
		}
	})
}

//simnode:race
func TestPeersOfAListeningSocketDoNotHoldUpEachOther(t *testing.T) {
	x := newTrial(t, "end: 1 h").start(0)
	f := x.open("listen://:0", nil)
	wait := x.play(f)
	dial := func(text string) net.Conn {
		c, err := net.Dial("tcp", f.source.socket.listener.Addr().String())
		must(t, err)
		t.Cleanup(func() { c.Close() })
		_, err = io.WriteString(c, text)
		must(t, err)
		return c
	}
	dial(`{"n":`)
	flood, flooded := dial(""), make(chan struct{})
	go func() {
		defer close(flooded)
		for err := error(nil); err == nil; {
			_, err = io.WriteString(flood, strings.Repeat("flood", 1000))
		}
	}()
	_, _ = io.Copy(io.Discard, dial("POST / HTTP/1.1\r\n\r\n{\"n\":9}\n")) // until it is closed
	dial("n;time\n1;5\n2;2 h\n")
	if _, got := wait(); !slices.Equal(got, []heard{{At: 5 * second, N: 1}}) {
		t.Errorf("got %v", got)
	}
	<-flooded
	x.hasSaid("HTTP request", "listening on 127.0.0.1:")
}

//simnode:race
func TestConnectionsBeyondTheLimitWaitAndLoseNoLine(t *testing.T) {
	x := newTrial(t, "end: 1 h").start(0)
	f := x.open("listen://127.0.0.1:0,public=yes", nil)
	var open []net.Conn
	for range maxPeers + 1 {
		c, err := net.Dial("tcp", f.source.socket.listener.Addr().String())
		must(t, err)
		defer c.Close()
		open = append(open, c)
	}
	_, err := io.WriteString(open[maxPeers], "n;time\n1;5\n2;2 h\n")
	must(t, err)
	wait := x.play(f)
	x.awaitSaid("further connections wait")
	must(t, open[0].Close())
	if _, got := wait(); !slices.Equal(got, []heard{{At: 5 * second, N: 1}}) {
		t.Errorf("got %v", got)
	}
}

//simnode:race
func TestFeedConnectsAgain(t *testing.T) {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer server.Close()
	x := newTrial(t, "end: 1 h").start(0)
	wait := x.play(x.open("tcp://"+server.Addr().String(), nil))
	for _, text := range []string{"time,n\n1,1\n2,2", "n,time\n3,3\n4,2 h\n"} {
		c, err := server.Accept()
		must(t, err)
		_, err = io.WriteString(c, text)
		must(t, errors.Join(err, c.Close()))
	}
	if _, got := wait(); numbers(got) != "1 2 3" {
		t.Errorf("got %v", got)
	}
}

func TestBadSpecsAreRefusedByName(t *testing.T) {
	x := newTrial(t, "end: 1 s").start(0)
	for spec, want := range map[string]string{
		"": "expected one line", "-,late": "NAME=VALUE", "-,late=dorp": `did you mean "drop"`, "-,delay=1s,delay=2s": "twice",
		"-,every=0s": "at least", "-,follow=no": "only to a file", "listen://0.0.0.0:0": "public=yes", "-,public=yes": "only to listen",
		"tcp://127.0.0.1": "HOST:PORT", "udp://127.0.0.1:1": "not supported", x.path("none"): "must exist", x.dir: "directory",
		"-,dealy=1s": `did you mean "delay"`, "-,input=sax": `did you mean "say"`, "-,entity=lag": `did you mean "log"`,
		"-,speed=v:kg": "the unit of speed", "-,text=a:m": "takes no unit", "-,n=:m": "name of a column",
		"127.0.0.1:1": "use tcp://127.0.0.1:1 to connect",
	} {
		s, err := ParseSpec(spec)
		if err == nil { // none of those that name a socket comes here
			var f *Feed
			if s.network != "" {
				t.Fatalf("%q is accepted", spec)
			}
			if f, err = Open(s, nil); err == nil {
				_, err = f.Play(t.Context(), x.host())
			}
			if !usage.Is(err) {
				t.Errorf("%q: %v is no usage error", spec, err)
			}
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, not %q", spec, err, want)
		}
	}
}

func TestFeedKnowsThatItHasLeft(t *testing.T) {
	x := newTrial(t, "end: 1 h").start(1)
	for _, want := range []bool{false, true} {
		if _, err := x.open("-", strings.NewReader("")).Play(t.Context(), x.host()); HasLeft(err) != want {
			t.Errorf("got %v", err)
		}
	}
}
