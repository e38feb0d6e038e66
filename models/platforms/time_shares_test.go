package platforms_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/results/timeshares"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// The saw makes a piece in 1 min, and hands it straight to the mill. The mill needs the operator,
// who is busy until 3 min, to load it for 1 min, and then works for 4 min. It is listed first.
// Its shift ends at 17 min, but it works on until it fails again.
//
//	min   0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19
//	mill  s w w o W W W W o W W  X  X  W  W  o  W  W  -  -    X: broken, -: off shift
//	saw   W W b b b b b b W b b  b  b  b  b  W  b  b  b  b
const twoMachines = `
end: 20 min
lookahead: 0
warm_up: %s
templates:
  crew:
    parts: {operators: resource, lunch: {is: ticket, for: operators}}
    rules: [{on: start, do: lunch.request(hold=3 min)}]
  milling:
    parts:
      stock: {is: buffer, capacity: 0}
      hand: {is: porter, for: stock}
      operator: {is: ticket, for: operators}
      tool: {is: tool, open: 1 if now < 17 min else 0, on_failure: resume}
    rules:
      - {on: [start, tool.done], do: hand.get()}
      - {on: hand.got, do: operator.request(hold=1 min)}
      - {on: operator.released, do: tool.work(4 min)}
      - {at: 11 min, do: tool.fail()}
      - {at: 13 min, do: tool.repair()}
      - {at: 18 min, do: tool.fail()}
  sawing:
    parts: {hand: {is: porter, for: stock}}
    rules: [{on: [start, hand.delivered], after: 1 min, do: hand.put()}]
platforms: [{template: crew}, {template: milling, name: mill}, {template: sawing, name: saw}]
results: {jam: time_shares.of(saw).blocked in %%, all: time_shares.working}
`

func TestMachinesSpendTheirTimeAsWorkedOutByHand(t *testing.T) {
	// The minutes are those working, blocked, starved, broken, off shift, waiting and other.
	for warmUp, want := range map[string]timeshares.Line{
		"0 min": {
			{Name: "saw", Times: timeshares.Times{4, 16}},
			{Name: "mill", Times: timeshares.Times{10, 0, 1, 2, 2, 2, 3}},
		},
		"12 min": {
			{Name: "saw", Times: timeshares.Times{1, 7}},
			{Name: "mill", Times: timeshares.Times{4, 0, 0, 1, 2, 0, 1}},
		},
	} {
		r := caseOf(t, twoMachines, warmUp).Run()
		if got := r.Results["time_shares"]; !reflect.DeepEqual(got, want.Results()) {
			t.Errorf("after %s, the shares are\n%v, want\n%v", warmUp, got, want.Results())
		}
		r.Expect("jam", 100*want[0].Times.Share(timeshares.Blocked), 1e-12)
		r.Expect("all", want.Total().Share(timeshares.Working), 1e-15)
	}
}

// A helper exists from 10 to 16 min: it waits 2 min for a piece, works 3, and idles for 1.
const hiredMachine = `
end: 20 min
lookahead: 0
templates:
  shop:
    parts: {stock: buffer, hand: {is: porter, for: stock}}
    rules: [{at: 10 min, do: spawn(helper)}, {at: 12 min, do: hand.put()}]
  helper:
    parts: {hand: {is: porter, for: stock}, tool: tool}
    rules:
      - {on: start, do: hand.get()}
      - {on: hand.got, do: tool.work(3 min)}
      - {on: tool.done, after: 1 min, do: remove()}
platforms: [{template: shop}]
%s
`

func TestSharesCoverTheTimeInWhichAMachineExists(t *testing.T) {
	want := timeshares.Line{{Name: "helper (spawned)", Times: timeshares.Times{3, 0, 2, 0, 0, 0, 1}}}
	if got := caseOf(t, hiredMachine, "").Run().Results["time_shares"]; !reflect.DeepEqual(got, want.Results()) {
		t.Errorf("the shares are %v, want %v", got, want.Results())
	}
}

func TestMeasuringTheSharesChangesNoDigest(t *testing.T) {
	unmeasured := caseOf(t, hiredMachine, "results: {time_shares: platforms.shop}").Run()
	unmeasured.Expect("time_shares", 1, 0)
	if got := caseOf(t, hiredMachine, "").Run().Digest; got != unmeasured.Digest {
		t.Errorf("the digest is %x with the shares, and %x without", got, unmeasured.Digest)
	}
}

func TestACheckpointOfMachinesHasTheDigestOfItsRunAlsoAfterAnEdit(t *testing.T) {
	p := caseOf(t, hiredMachine, "").Load().Program
	until := node.Until{Every: 11 * sim.Minute, Reached: func() bool { return true }}
	out, image, err := node.RunUntil(t.Context(), p, until)
	if err != nil {
		t.Fatal(err)
	}
	withVariable := strings.Replace(hiredMachine, "helper:", "helper:\n    vars: {n: 0}", 1)
	for i, reader := range []*sim.Program{p, caseOf(t, withVariable, "").Load().Program} {
		read, err := node.ReadSaved(t.Context(), reader, image.At, image.Restore().Regions[0], nil, nil)
		if err != nil || read.Digest != out.Digest {
			t.Errorf("program %d reads the digest %x, not %x, with the error %v", i, read.Digest, out.Digest, err)
		}
	}
}

// randomLine returns a line whose stations have one to three machines, and the number of those.
func randomLine(r *rand.Rand) (text string, machines int) {
	pick := func(options ...string) string { return options[r.IntN(len(options))] }
	var templates, listed strings.Builder
	stations := 2 + r.IntN(4)
	for i := range stations {
		fmt.Fprintf(&templates, `
  machine%d:
    parts:
      hand: {is: porter, for: stock}
      operator: {is: ticket, for: operators}
      tool: {is: tool, open: 1 if time_of_day < %d h else 0, shift_end: %s, on_failure: %s}
      wear: {is: failure, after: exponential(2 h), repair: exponential(20 min), parts: [tool]}
    rules:
      - {on: [start, hand.delivered], do: hand.get(at=shelf%[1]d)}
      - {on: hand.got, do: operator.request(hold=exponential(1 min))}
      - {on: operator.released, do: tool.work(exponential(15 min))}
      - {on: tool.done, do: hand.put(at=shelf%[5]d)}`,
			i, 5+r.IntN(5), pick("finish", "resume", "restart"), pick("finish", "resume"), i+1)
		count := 1 + r.IntN(3)
		machines += count
		fmt.Fprintf(&listed, "{template: machine%d, count: %d}, ", i, count)
		fmt.Fprintf(&listed, "{template: shelf, name: shelf%d, vars: {room: %d}}, ", i, r.IntN(3))
	}
	return fmt.Sprintf(`
end: 10 h
warm_up: 1 h
lookahead: %s
templates:%s
  shelf:
    vars: {room: 1000}
    parts: {stock: {is: buffer, capacity: room, level: inf if self == shelf0 else 0}}
  crew: {parts: {operators: resource}}
platforms: [%s{template: shelf, name: shelf%d}, {template: crew}]
`, pick("0", "1 s"), &templates, &listed, stations), machines
}

func TestSharesOfRandomLinesCoverAllTimeInEveryLayout(t *testing.T) {
	for seed := range uint64(6) {
		text, machines := randomLine(rand.New(rand.NewPCG(seed, 0)))
		c := caseOf(t, "%s", text)
		r := c.Run()
		line := timeshares.Read(r.Results["time_shares"])
		if len(line) != machines {
			t.Fatalf("seed %d: %d machines have shares, not %d", seed, len(line), machines)
		}
		// The gauges, unlike the shares, do not add up by construction.
		seconds := map[uint64]float64{}
		for i, series := range r.Final.Program.Series {
			if strings.HasPrefix(series.Name, "machines.") {
				for _, label := range r.Final.Measured.Stats(i).ByLabel {
					seconds[label.Key] += label.Sum
				}
			}
		}
		for key, sum := range seconds {
			if math.Abs(sum-9*3600) > 1e-6 || len(seconds) != machines {
				t.Errorf("seed %d: machine %d of %d has spent %g s in 9 h", seed, key, len(seconds), sum)
			}
		}
		for _, m := range line {
			if sum := m.Times.Total(); math.Abs(sum-1) > 1e-15 {
				t.Errorf("seed %d: the shares of %s add up to %.17g", seed, m.Name, sum)
			}
		}
		if strings.Contains(text, "lookahead: 0") {
			continue // such a run has one region
		}
		divided, err := c.Try(node.Options{Regions: 3, Workers: 2})
		if err != nil || !reflect.DeepEqual(divided.Results["time_shares"], r.Results["time_shares"]) {
			t.Errorf("seed %d: three regions give other shares, or the error %v", seed, err)
		}
	}
}
