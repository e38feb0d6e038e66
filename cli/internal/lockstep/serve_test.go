package lockstep

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/simnode/simnode/models/airspace"
	"github.com/simnode/simnode/models/cartpole"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// orders has the agents a and b, which ask every 2 and 3 s and do what they are told.
func orders(hang <-chan struct{}) sim.Model {
	type state struct{ Period, Told int64 }
	type order struct {
		What string `enum:"count,leave,stop,panic,exit,hang"`
	}
	return sim.Define(sim.Model{Name: "orders", Summary: "agents that obey", Version: 1}, func(b *sim.Builder, _ *struct{}) error {
		b.SetEnd(sim.Time(sim.Minute))
		b.SetLimits(sim.Limits{Lookahead: sim.Second})
		b.SetStopEvery(sim.Second)
		kind := sim.DefineKind[state](b, "servant", "")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		told := sim.DefineInput[order](b, "order", "")
		agent := sim.DefineAgent[state](b, "serve", "", told)
		ask := func(c *sim.Context, s *state) {
			agent.Ask(c, *s, 1)
			tick.Schedule(c, sim.Duration(s.Period)*sim.Second, sim.None{})
		}
		sim.OnStart(kind, ask)
		sim.OnCutOff(kind, agent, func(_ *sim.Context, s *state, _ bool) (state, float64) { return *s, 0.5 })
		sim.Handle(kind, tick, func(c *sim.Context, s *state, _ sim.None) { ask(c, s) })
		sim.Handle(kind, told, func(c *sim.Context, s *state, o order) {
			s.Told++
			switch o.What {
			case "leave":
				c.Remove()
			case "stop":
				c.Stop()
			case "panic":
				panic("as ordered")
			case "exit":
				runtime.Goexit()
			case "hang":
				<-hang
			}
		})
		agent.Add(b, sim.Add(kind, sim.Vec{}, state{Period: 2}), "a")
		agent.Add(b, sim.Add(kind, sim.Vec{}, state{Period: 3}), "b")
		return nil
	})
}

// client is the other end of a server.
type client struct {
	testing.TB
	in      io.Reader
	out     io.WriteCloser
	notices chan string
	ended   chan error
}

func serve(t testing.TB, stuckAfter time.Duration) *client {
	file := filepath.Join(t.TempDir(), "orders.yaml")
	if err := os.WriteFile(file, []byte("model: orders\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	requests, out := io.Pipe()
	in, replies := io.Pipe()
	c := &client{t, in, out, make(chan string, 100), make(chan error, 1)}
	hang := make(chan struct{})
	config := Config{
		Models: []sim.Model{orders(hang), cartpole.Model(), airspace.Model()}, StuckAfter: stuckAfter,
		Notify: func(text string) { c.notices <- text },
		Locate: func(name string) string { return strings.Replace(name, "orders", file, 1) },
		ExitCode: func(err error) int {
			if usage.Is(err) {
				return 2
			}
			return 1
		},
	}
	go func() { c.ended <- Serve(context.Background(), requests, replies, config) }()
	t.Cleanup(func() {
		close(hang)
		out.Close()
		in.Close()
	})
	if got := c.read(len(greeting())); !bytes.Equal(got, greeting()) {
		t.Fatalf("greeting %q", got)
	}
	return c
}

func (c *client) read(n int) []byte {
	data := make([]byte, n)
	if _, err := io.ReadFull(c.in, data); err != nil {
		c.Fatal(err)
	}
	return data
}

func (c *client) write(kind uint32, body []byte) {
	header := binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(nil, uint32(len(body))), kind)
	if _, err := c.out.Write(append(header, body...)); err != nil {
		c.Fatal(err)
	}
}

func (c *client) reply() (kind uint32, body []byte) {
	header := c.read(headerSize)
	return binary.LittleEndian.Uint32(header[4:]), c.read(int(binary.LittleEndian.Uint32(header)))
}

func (c *client) must(kind uint32, body []byte) []byte {
	c.Helper()
	c.write(kind, body)
	got, reply := c.reply()
	if got != kind {
		c.Fatalf("%q: %s", body, reply)
	}
	return reply
}

func (c *client) call(format string, args ...any) (a answer) {
	c.Helper()
	reply := c.must(callFrame, fmt.Appendf(nil, format, args...))
	if err := json.Unmarshal(reply[8:8+binary.LittleEndian.Uint64(reply)], &a); err != nil {
		c.Fatal(err)
	}
	return a
}

func (c *client) fails(request, want string) {
	c.Helper()
	c.write(callFrame, []byte(request))
	if kind, reply := c.reply(); kind != errorFrame || !strings.Contains(string(reply), want) {
		c.Errorf("%s: got %q, want an error with %q", request, reply, want)
	}
}

func (c *client) order(id int, what string) {
	c.call(`{"call":"open","new":%d,"scenario":"orders"}`, id)
	c.call(`{"call":"send","id":%d,"input":"order","entities":["a"],"values":{"what":[%q]},"to":"5 s"}`, id, what)
}

// toGroup returns a request to group 9.
func toGroup(numbers []float64, rest ...byte) []byte {
	return append(appendWords([]byte{9, 0, 0, 0, 0, 0, 0, 0}, numbers), rest...)
}

func TestAFailureEndsOnlyItsRunAndASnapshotRevivesIt(t *testing.T) {
	for what, want := range map[string]string{"panic": "as ordered (in entity 1", "exit": "runtime.Goexit"} {
		c := serve(t, 0)
		c.order(1, "count")
		c.call(`{"call":"open","new":2,"scenario":"orders"}`)
		c.call(`{"call":"snapshot","id":2,"new":3}`)
		c.call(`{"call":"send","id":2,"input":"order","entities":["a"],"values":{"what":[%q]}}`, what)
		for _, name := range []string{"advance", "advance", "next_event", "outcome", "results", "snapshot"} {
			c.fails(`{"call":"`+name+`","id":2}`, want)
		}
		c.call(`{"call":"restore","id":2,"from":3}`)
		for id := 1; id <= 2; id++ {
			if a := c.call(`{"call":"advance","id":%d}`, id); !a.Over {
				t.Errorf("%s: run %d is at %v", what, id, a.Now)
			}
		}
	}
}

//simnode:race
func TestAHandlerThatHangsIsNamedAndDoesNotKeepTheServer(t *testing.T) {
	c := serve(t, time.Millisecond)
	c.order(1, "hang")
	c.write(callFrame, []byte(`{"call":"advance","id":1}`))
	for !strings.Contains(<-c.notices, "serve_test.go:") {
	}
	c.write(echoFrame, nil)
	c.out.Close()
	if err := <-c.ended; err != nil {
		t.Error(err)
	}
}

//simnode:race
func TestAnInterruptedRunTakesInputsFromWhereItStopped(t *testing.T) {
	c := serve(t, 0)
	for id := 1; id <= 2; id++ {
		c.call(`{"call":"open","new":%d,"scenario":"orders","end":"50000 d"}`, id)
	}
	c.write(callFrame, []byte(`{"call":"advance","id":1}`))
	c.write(echoFrame, []byte("mark"))
	c.reply()
	if _, mark := c.reply(); string(mark) != "mark" {
		t.Fatalf("echo %q", mark)
	}
	c.call(`{"call":"advance","id":2,"to":%d}`, int64(c.call(`{"call":"status","id":1}`).Now))
	var outcomes [2]string
	for i := range outcomes {
		c.call(`{"call":"send","id":%d,"input":"order","entities":["a"],"values":{"what":["leave"]}}`, i+1)
		c.call(`{"call":"advance","id":%d,"by":"10 s"}`, i+1)
		outcomes[i] = fmt.Sprint(c.call(`{"call":"outcome","id":%d}`, i+1), c.call(`{"call":"read","id":%d}`, i+1).Count)
	}
	if outcomes[0] != outcomes[1] || !strings.HasSuffix(outcomes[0], " 1") {
		t.Errorf("interrupted and not: %q", outcomes)
	}
}

func TestAStepEndsAtTheNextAskAndAnswersOnlyThoseWhoAsked(t *testing.T) {
	const (
		count = 0
		leave = 1
		stop  = 2
	)
	c := serve(t, 0)
	c.call(`{"call":"open","new":1,"scenario":"orders"}`)
	c.call(`{"call":"group","id":1,"new":9,"agents":["a","b"],"copies":1}`)
	for _, step := range []struct {
		// actions is nil for a reset.
		actions []float64
		// want has the time, how often a and b were told, their rewards, and the flags.
		want string
	}{
		{nil, "0 0 0 0 0 [0 0 0 0 1 1]"},
		{[]float64{count, count}, "2 1 0 2 1 [0 0 0 0 1 0]"},
		{[]float64{count, leave}, "3 1 1 0 1 [0 0 0 0 0 1]"},
		{[]float64{leave, leave}, "4 2 1 1 0 [0 1 0 0 1 0]"},
		{[]float64{leave, count}, "4 2 1 0 0 [1 1 0 0 0 0]"},
		{nil, "0 0 0 0 0 [0 0 0 0 1 1]"},
		{[]float64{stop, count}, "1 1 1 1.5 1.5 [1 1 0 0 0 0]"},
	} {
		var b []byte
		if step.actions == nil {
			b = c.must(resetFrame, toGroup([]float64{0}, nextSeed))
		} else {
			b = c.must(stepFrame, toGroup(step.actions))
		}
		if got := fmt.Sprint(math.Floor(floatAt(b, 0)), floatAt(b, 2), floatAt(b, 4), floatAt(b, 5), floatAt(b, 6), b[56:]); !strings.HasSuffix(got, step.want) {
			t.Fatalf("after %v: got %s, want %s", step.actions, got, step.want)
		}
	}
	if len(c.notices) != 1 || !strings.Contains(<-c.notices, `"b" was removed without Agent.End`) {
		t.Error("want one warning, about the first agent that has left")
	}
}

//simnode:race
func TestAFailureInOneOfManyEnvironmentsNamesItUntilAReset(t *testing.T) {
	const copies, exit = 16, 4
	c, numbers := serve(t, 0), make([]float64, copies)
	c.call(`{"call":"open","new":1,"scenario":"orders"}`)
	c.call(`{"call":"group","id":1,"new":9,"agents":["a"],"copies":%d}`, copies)
	reset := toGroup(numbers, bytes.Repeat([]byte{givenSeed}, copies)...)
	c.must(resetFrame, reset)
	first := c.must(stepFrame, toGroup(numbers))
	for _, action := range []float64{exit, 0} {
		numbers[11] = action
		c.write(stepFrame, toGroup(numbers))
		if _, reply := c.reply(); !strings.Contains(string(reply), "environment 11: the handler exited") {
			t.Errorf("got %q", reply)
		}
	}
	c.must(resetFrame, reset)
	if !bytes.Equal(c.must(stepFrame, toGroup(numbers)), first) {
		t.Error("the first step differs after a reset")
	}
}

func TestAStreamThatIsNoRequestEndsTheServer(t *testing.T) {
	c := serve(t, 0)
	if _, err := c.out.Write([]byte("hello, world\n")); err != nil {
		t.Fatal(err)
	}
	if err := <-c.ended; !usage.Is(err) || !strings.Contains(err.Error(), "hello") {
		t.Errorf("got %v", err)
	}
}

// fuzzed returns valid requests, each with its type as the first byte.
func fuzzed() (list [][]byte) {
	for _, text := range []string{
		`"advance","id":1,"by":"3 s"`, `"advance","id":4,"to":7000000000`, `"next_event","id":1`, `"snapshot","id":1,"new":3`,
		`"restore","id":1,"from":3`, `"fork","from":3,"new":4,"seed":5`, `"subscribe","id":1,"new":2,"table":"serve"`,
		`"rows","id":2,"row":1`, `"read","id":1,"kinds":["servant"],"attributes":["told"]`, `"results","id":1`, `"inputs","id":1`,
		`"send","id":1,"input":"order","entities":["a","2"],"values":{"what":["count","leave"]},"to":9000000000`,
		`"copy","from":1,"new":4`, `"save_group","from":9`, `"group","id":4,"new":8,"agents":["a"],"copies":1,"most_steps":2,"from":9`,
		`"group","id":4,"new":9,"agents":["a","b"],"copies":1,"saved":"[{\"Seed\":1,\"Now\":5}]"`,
		`"status","id":1,"release":[4]`, `"group","id":4,"new":9,"agents":["b","a"],"copies":1,"autoreset":true`,
	} {
		list = append(list, []byte("\x00"+`{"call":`+text+"}"))
	}
	return append(list, append([]byte{1}, toGroup([]float64{0, 1}, 1, 0)...), append([]byte{2}, toGroup([]float64{3}, givenSeed)...))
}

func (c *client) prepareFuzz() {
	c.call(`{"call":"open","new":1,"scenario":"orders"}`)
	c.call(`{"call":"snapshot","id":1,"new":3}`)
	c.call(`{"call":"subscribe","id":1,"new":2,"table":"serve"}`)
	c.call(`{"call":"group","id":1,"new":9,"agents":["a","b"],"copies":1}`)
}

// survives checks that a request is answered without an internal error. It skips those that could
// touch files or sockets.
func (c *client) survives(request []byte) {
	var asked call
	if len(request) == 0 {
		return
	} else if _ = json.NewDecoder(bytes.NewReader(request[1:])).Decode(&asked); asked.Call == "open" || asked.Call == "join" {
		return
	}
	c.write(callFrame+uint32(request[0])%4, request[1:])
	if kind, reply := c.reply(); kind == errorFrame && (!json.Valid(reply) || bytes.Contains(reply, []byte("internal error"))) {
		c.Fatalf("%q: %s", request, reply)
	}
}

func TestDamagedRequestsAreAnswered(t *testing.T) {
	valid := fuzzed()
	for seed := range uint64(10) {
		c, r := serve(t, 0), rand.New(rand.NewPCG(seed, 1))
		c.prepareFuzz()
		for range 200 {
			request := slices.Clone(valid[r.IntN(len(valid))])
			switch i := r.IntN(len(request)); r.IntN(6) {
			case 0:
				request[i] = "0123459-\"\xff"[r.IntN(10)]
			case 1:
				request = slices.Delete(request, i, i+r.IntN(len(request)-i))
			}
			c.survives(request)
		}
	}
}

func FuzzRequest(f *testing.F) {
	for _, request := range fuzzed() {
		f.Add(request)
	}
	f.Fuzz(func(t *testing.T, request []byte) {
		c := serve(t, 0)
		c.prepareFuzz()
		c.survives(request)
	})
}

// Each environment is a whole run. On an EPYC core its step takes about 7 µs, much of that in cache
// misses and resets.
func BenchmarkStepOf64(b *testing.B) {
	c, r := serve(b, 0), rand.New(rand.NewPCG(1, 1))
	c.call(`{"call":"open","new":1,"scenario":"cartpole"}`)
	c.call(`{"call":"group","id":1,"new":9,"agents":["cart"],"copies":64,"autoreset":true}`)
	numbers := make([]float64, 64)
	c.must(resetFrame, toGroup(numbers, bytes.Repeat([]byte{nextSeed}, 64)...))
	for b.Loop() {
		for i := range numbers {
			numbers[i] = float64(r.IntN(2))
		}
		c.must(stepFrame, toGroup(numbers))
	}
}

func BenchmarkAirTraffic(b *testing.B) {
	c := serve(b, 0)
	c.call(`{"call":"open","new":1,"scenario":"airspace-us","end":"1000 d"}`)
	for b.Loop() {
		c.call(`{"call":"advance","id":1,"by":"10 s","read":true,"kinds":["aircraft"],"attributes":["longitude","latitude","altitude"]}`)
	}
}
