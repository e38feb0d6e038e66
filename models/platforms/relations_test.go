package platforms_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/testing/platformtest"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/models/platforms"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// randomStudy is a scenario with queues, in which defaults are still marked.
type randomStudy string

// drawStudy chooses among the alternatives of a pattern like that in testdata/relations.txt.
func drawStudy(r *rand.Rand, pattern string) randomStudy {
	text := regexp.MustCompile(`(?m)^#.*\n`).ReplaceAllString(pattern, "")
	text = regexp.MustCompile(`<<.*?>>`).ReplaceAllStringFunc(text, func(match string) string {
		choices := strings.Split(match[2:len(match)-2], "|")
		return choices[r.IntN(len(choices))]
	})
	return randomStudy(text)
}

// text returns the scenario with or without the marked defaults.
func (s randomStudy) text(withDefaults bool) string {
	replacement := ""
	if withDefaults {
		replacement = "$1"
	}
	return regexp.MustCompile(`~\((.*?)\)~`).ReplaceAllString(string(s), replacement)
}

func (s randomStudy) open(t *testing.T) *platformtest.Case {
	return platformtest.New(t, platforms.Model(), s.text(false))
}

// eachStudy runs a test on a study for each seed, and shows the studies on which it fails.
func eachStudy(
	t *testing.T, pattern string, seeds uint64, test func(*testing.T, *rand.Rand, randomStudy),
) {
	for seed, end := tier.Seeds(seeds); seed < end; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 2))
			study := drawStudy(r, pattern)
			defer func() {
				if t.Failed() {
					t.Log("the scenario:\n", study.text(false))
				}
			}()
			test(t, r, study)
		})
	}
}

func queuePattern(t *testing.T) string { return string(readFile(t, "testdata/relations.txt")) }

func expectSameRun(t *testing.T, how string, got, want *platformtest.Result) {
	t.Helper()
	if got.Digest != want.Digest {
		t.Errorf("%s: got the digest %x, want %x", how, got.Digest, want.Digest)
	}
	if !reflect.DeepEqual(got.Results, want.Results) {
		t.Errorf("%s: got the results\n%v\nwant\n%v", how, got.Results, want.Results)
	}
}

// resumedAt runs a case up to a time in one region, and from there in a layout.
func resumedAt(t *testing.T, c *platformtest.Case, at sim.Time, o node.Options) *platformtest.Result {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	p := c.Load().Program
	recording := record.Options{Resumable: true}
	recorder, err := record.New(p, recording)
	check(err)
	stepper, err := node.NewStepper(t.Context(), p, nil, recorder)
	check(err)
	for now := sim.Time(0); now < at; now, _ = stepper.Now() {
		_, err = stepper.Run(at, nil)
		check(err)
	}
	image, err := stepper.Image()
	check(err)
	saved, err := recorder.Save()
	check(err)

	p = c.Load().Program
	recorder, err = record.Resume(p, recording, saved)
	check(err)
	o.Restore, o.Sink = image.Restore(), recorder
	out, err := node.Run(t.Context(), p, o)
	check(err)
	check(recorder.Complete(out.Final(recorder)))
	results, err := p.Results(out.Final(recorder))
	check(err)
	return &platformtest.Result{Digest: uint64(out.Digest), Results: results}
}

func TestRandomStudiesHaveOneAnswerInAllLayoutsAndAfterAResume(t *testing.T) {
	eachStudy(t, queuePattern(t), 15, func(t *testing.T, r *rand.Rand, study randomStudy) {
		layout := func() node.Options {
			if strings.Contains(study.text(true), "lookahead: 0\n") {
				return node.Options{}
			}
			return node.Options{Regions: 2 + r.IntN(5), Workers: 1 + r.IntN(2), Sync: lbts.Sync(r.IntN(3))}
		}
		c := study.open(t)
		want := c.Run()
		o := layout()
		got, err := c.Try(o)
		if err != nil {
			t.Fatal(err)
		}
		expectSameRun(t, fmt.Sprintf("in %d regions, %v", o.Regions, o.Sync), got, want)

		// Whole hours include the ends of shifts and of the warm-up.
		at := sim.Time(sim.Hour) * sim.Time(1+r.IntN(24))
		o = layout()
		how := fmt.Sprintf("resumed at %v in %d regions, %v", at, o.Regions, o.Sync)
		expectSameRun(t, how, resumedAt(t, c, at, o), want)
	})
}

// firstComePattern has queues without priorities, patience or a limit. Each customer draws its own
// work, and is spawned by the platform that serves it.
const firstComePattern = `
end: 30 h
seed: <<1|2|3|4|5>>
streams: stable
lookahead: <<0|1 ms|100 ms|1 min>>
params: {more: 0}
messages: {job: {n: number, work: time}}
tables:
  rota: {repeat: <<1 d|4 h>>, rows: {0 h: <<0|1|2>>, 1 h: <<2|4>>, 150 min: <<1|3>>}}
  stay: {<<observed: [5 min, 10 min, 1 h]|between: linear, rows: {1 min: 0, 20 min: 0.6, 1 h: 1}>>}
templates:
  shop:
    vars: {came: 0}
    parts:
      tills:
        is: resource
        capacity: <<1|2|rota(now)|rota(now)>> + params.more
        shift_end: <<finish|resume|restart>>
    rules: [{<<rate: 5/h|every: 10 min>>, do: "came += 1; spawn(customer, n=came)"}]
  customer:
    vars: {n: 0, work: "<<exponential(25 min)|empirical(stay)>>"}
    parts: {till: {is: ticket, for: tills}}
    rules:
      - {on: start, do: till.request(hold=work)}
      - {on: till.granted, record: requests, columns: {n: n, work: work, waited: it.waited}}
      - {on: till.released, do: remove()}
  centre:
    vars: {came: 0}
    parts: {desk: {is: dispatcher, task: job}}
    rules:
      - {<<rate: 5/h|every: 10 min>>, do: "came += 1; desk.add(job(came, empirical(stay)))"}
      - {on: desk.assigned, record: tasks, columns: {n: it.task.n, work: it.task.work, waited: it.elapsed}}
  van:
    parts: {crew: {is: responder, task: job}}
    rules: [{on: crew.assigned, after: it.work, do: crew.finish()}]
platforms: [{template: van, count: <<1|2>> + params.more}, {template: shop}, {template: centre}]
`

func TestMoreServersNeverLengthenAFirstComeWait(t *testing.T) {
	eachStudy(t, firstComePattern, 20, func(t *testing.T, r *rand.Rand, study randomStudy) {
		c := study.open(t)
		withFewer := tablesOf(t, c)
		c.Set = []string{fmt.Sprint("params.more=", 1+r.IntN(2))}
		withMore := tablesOf(t, c)
		for _, table := range []string{"requests", "tasks"} {
			expectNoLongerWaits(t, table, withMore(table), withFewer(table))
		}
	})
}

func expectNoLongerWaits(t *testing.T, table string, withMore, withFewer []map[string]string) {
	byNumber := map[string]map[string]string{}
	for _, row := range withMore {
		byNumber[row["n"]] = row
	}
	shortened := 0
	for _, before := range withFewer {
		after := byNumber[before["n"]]
		if after == nil || after["work_s"] != before["work_s"] {
			t.Fatalf("%s: got %v with more servers, want the customer %v", table, after, before)
		}
		got, limit := durationIn(t, after, "waited_s"), durationIn(t, before, "waited_s")
		if got > limit {
			t.Errorf("%s: number %s waits %v with more servers, want at most %v",
				table, before["n"], got, limit)
		}
		if got < limit {
			shortened++
		}
	}
	if shortened == 0 {
		t.Errorf("%s: more servers shorten none of %d waits, want some", table, len(withFewer))
	}
}
