package scenario

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
)

// Remark has a column, which a row that embeds it does not get.
type Remark struct {
	Text string `col:"text"`
}

type pipe struct {
	Bore float64 `col:"bore" unit:"m" default:"1 m"`
	sim.Edge
	Remark
}

type pipeParams struct {
	Wells []sim.EarthNode `table:"yes" default:"wells.csv"`
	Pipes []pipe          `table:"yes" default:"pipes.csv"`
	Plain []sim.Edge      `table:"yes" default:"pipes.csv"`
}

func TestTablesMakeANetwork(t *testing.T) {
	var got pipeParams
	var net *sim.Network
	m := sim.Define(sim.Model{Name: "pipes"}, func(b *sim.Builder, p *pipeParams) (err error) {
		sim.Add(sim.DefineKind[towerState](b, "thing", ""), sim.Vec{}, towerState{})
		spec := sim.NetworkSpec{Space: sim.Space{Kind: sim.Earth}, Edges: sim.EdgesOf(p.Pipes), NodesFrom: "params.wells", EdgesFrom: "params.pipes"}
		spec.Nodes, spec.Positions = sim.NodesOf(p.Wells)
		got = *p
		net, err = sim.DefineNetwork(b, spec)
		return err
	})
	load := func(pipes string) error {
		dir := writeFiles(t, map[string]string{"s.yaml": "model: pipes\nend: 1 s\n", "wells.csv": "name,lat,lon\nnorth,1 N,0\nsouth,0,0\n", "pipes.csv": pipes})
		_, err := Load(filepath.Join(dir, "s.yaml"), Options{Models: []sim.Model{m}})
		return err
	}
	if err := load("\ufeffFrom;To;Length (km);Delay (min);OneWay;bore_m\r\nnorth; south ;1,5;2;WAHR;0,25\r\nsouth;north;;;;\r\n"); err != nil {
		t.Fatal(err)
	}
	want := []sim.Edge{{From: "north", To: "south", Length: 1500, Delay: 2 * sim.Minute, OneWay: true}, {From: "south", To: "north"}}
	if !slices.Equal(got.Plain, want) || !slices.Equal(got.Pipes, []pipe{{Bore: 0.25, Edge: want[0]}, {Bore: 1, Edge: want[1]}}) {
		t.Errorf("got %+v", got)
	}
	if degree := net.Edges()[1].Length; int(degree) != 111195 {
		t.Errorf("a degree of latitude is %v m", degree)
	}
	for table, want := range map[string]string{
		"from,to\n\nnorth,south\nnorth,suoth\n": `pipes.csv:4:1: params.pipes: unknown node "suoth": use a name from params.wells; did you mean "south"?`,
		"from,to\nnorth,\n":                     "pipes.csv:2:",
		"from,to,length\nnorth,south,-1 m\n":    "pipes.csv:2:13: params.pipes.length",
	} {
		if err := load(table); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
