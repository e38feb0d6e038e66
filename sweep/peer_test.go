package sweep

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"os/exec"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// peerCase is a sweep that testdata/peer.py has drawn, and what simnode makes of it.
type peerCase struct {
	Section string `json:"section"`
	// The output is the sum of the squares of Matrix times z less Target, where z has the values,
	// or their logarithms, less Low and divided by Width.
	Matrix [][]float64 `json:"matrix"`
	Target []float64   `json:"target"`
	Low    []float64   `json:"low"`
	Width  []float64   `json:"width"`

	X        [][]float64 `json:"x"`
	Y        []float64   `json:"y"`
	Findings Findings    `json:"findings"`
	Lead     string      `json:"lead"`
	Warnings []string    `json:"warnings"`
}

func (c *peerCase) analyse(t *testing.T, seed uint64) {
	s := typedSweep(t, seed, c.Section)
	y := func(x []float64) (sum float64) {
		for i, row := range c.Matrix {
			off := -c.Target[i]
			for k, v := range x {
				if s.Template.Factors[k].Log {
					v = math.Log(v)
				}
				off += row[k] * (v - c.Low[k]) / c.Width[k]
			}
			sum += off * off
		}
		c.X, c.Y = append(c.X, x), append(c.Y, sum)
		return sum
	}
	analyse := ranked
	if s.Fit != nil {
		analyse = driven
	}
	got := analyse(t, s, y)
	c.Findings, c.Warnings = got.Findings, got.Warnings
	if got.Sensitivity != nil {
		c.Lead = got.Sensitivity[0].leaders("y")[5]
	}
}

// The script draws factors of every kind and a function of them. It then compares the effects of
// morris and saltelli with SALib and with exact values, and fits with scipy.
func TestPeerSALibAgreesOnEveryKindOfFactor(t *testing.T) {
	python := tier.Peer(t, "python")
	first, end := tier.Seeds(120)
	script := func(step string, input []byte) []byte {
		var problems bytes.Buffer
		cmd := exec.CommandContext(t.Context(), python, "testdata/peer.py", step, fmt.Sprint(first), fmt.Sprint(end))
		cmd.Stdin = bytes.NewReader(input)
		cmd.Stderr = &problems
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%v\n%s%s", err, out, &problems)
		}
		return out
	}
	var cases []*peerCase
	check(t, json.Unmarshal(script("draw", nil), &cases))
	for i, c := range cases {
		c.analyse(t, first+uint64(i))
	}
	answers, err := json.Marshal(cases)
	check(t, err)
	t.Log(strings.TrimSpace(string(script("judge", answers))))
}
