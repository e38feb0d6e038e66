package dis

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/session"
	"github.com/simnode/simnode/sim"
)

// These types are the JSON of testdata/peer/peer.py. Their times are seconds of wall time.
type (
	datagram struct {
		Time float64 `json:"time"`
		Hex  string  `json:"hex"`
	}
	drawnExercise struct {
		Pace              float64
		Options, Scenario string
		Datagrams         []datagram
	}
	sample struct {
		Time     float64           `json:"time"`
		Entities []exchange.Entity `json:"entities"`
	}
	playedExercise struct {
		Samples []sample   `json:"samples"`
		Sent    []datagram `json:"sent"`
	}
)

func (d drawnExercise) play(t *testing.T) (p playedExercise) {
	const seconds = 16
	g, w := wired(t, d.Options)
	x := start(t, judged(t, d.Scenario, sim.FromSeconds(seconds*d.Pace)), g, fmt.Sprint(d.Pace))
	began := time.Now()
	var sending sync.WaitGroup
	sending.Go(func() {
		for _, in := range d.Datagrams {
			time.Sleep(time.Until(began.Add(time.Duration(sim.FromSeconds(in.Time)))))
			data, _ := hex.DecodeString(in.Hex)
			w.incoming <- data
		}
	})
	judge, err := session.Join(t.Context(), x.Run, "judge")
	must(t, err)
	r := exchange.NewReader(judge.Description)
	for at := 0.601; at < seconds-0.5; at += 0.37 {
		step, err := judge.AdvanceTo(t.Context(), sim.Time(sim.FromSeconds(at*d.Pace)), r.Question)
		must(t, err)
		entities, err := r.Entities(step.Read)
		must(t, err)
		p.Samples = append(p.Samples, sample{at, entities})
	}
	_, err = judge.Leave(t.Context())
	must(t, err)
	sending.Wait()
	x.wait(t)
	if x.counts.Used+x.counts.Unknown != x.counts.Received || x.counts.Refused != 0 {
		t.Errorf("with %s: got counts %v, want every PDU used or unknown", d.Options, x.counts)
	}
	for _, out := range w.written {
		p.Sent = append(p.Sent, datagram{out.at.Sub(began).Seconds(), hex.EncodeToString(out.data)})
	}
	return p
}

// The PDUs are those of open-dis, which needs Node.js, and the coordinates those of PROJ.
func TestPeerOpenDISAndTheRunAgreeOnWhereEntitiesAre(t *testing.T) {
	python := tier.Peer(t, "python")
	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS("testdata/peer")))
	run := func(input []byte, program string, args ...string) []byte {
		c := exec.CommandContext(t.Context(), program, args...)
		c.Dir = dir
		c.Stdin = bytes.NewReader(input)
		c.Stderr = os.Stderr
		out, err := c.Output()
		must(t, err)
		return out
	}
	run(nil, "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline")
	first, end := tier.Seeds(200)
	var drawn []drawnExercise
	must(t, json.Unmarshal(run(nil, python, "peer.py", "write", fmt.Sprint(first), fmt.Sprint(end)), &drawn))
	played := make([]playedExercise, len(drawn))
	for i, d := range drawn {
		synctest.Test(t, func(t *testing.T) { played[i] = d.play(t) })
	}
	input, err := json.Marshal(played)
	must(t, err)
	var verdict struct {
		Faults []string
		Checks int
		Worst  map[string]float64
	}
	must(t, json.Unmarshal(run(input, python, "peer.py", "check", fmt.Sprint(first), fmt.Sprint(end)), &verdict))
	t.Logf("%d checks, %d faults; the worst errors as shares of what is allowed: %v", verdict.Checks, len(verdict.Faults), verdict.Worst)
	if verdict.Checks == 0 {
		t.Error("nothing was compared")
	}
	for _, fault := range verdict.Faults[:min(len(verdict.Faults), 30)] {
		t.Errorf("the peer disagrees: %v", fault)
	}
}
