package swarm_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/swarm"
)

func TestKindsOfOneNameAreToldApartByTheirSwarms(t *testing.T) {
	_, p, err := program(torus(), 1, dots(9, nil, nil), func(b *sim.Builder, _ *swarm.Swarm[float64]) {
		other := dots(9, nil, nil)
		other.Name = "spots"
		if _, err := swarm.Define(b, other); err != nil {
			t.Fatal(err)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	lens := new(node.Lens)
	if _, err := node.Run(t.Context(), p, node.Options{Lens: lens}); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string][]string{"dot 7": {"dots", "spots"}, "spots 7": {"spots"}} {
		var swarms []string
		for _, b := range lookAt(t, lens, node.Question{Search: text}).Briefs {
			swarms = append(swarms, p.Kinds[b.Kind].Name)
		}
		if !slices.Equal(swarms, want) {
			t.Errorf("%q finds agents of %q, want %q", text, swarms, want)
		}
	}

	d := participant.Describe(p)
	_, err = d.Question([]string{"dot"}, nil)
	if err == nil || !strings.Contains(err.Error(), "the swarms dots and spots each have a kind dot") {
		t.Errorf("reading the kind gives %v", err)
	}
	if _, err := d.Question([]string{"spots"}, []string{"kind"}); err != nil {
		t.Errorf("reading a swarm gives %v", err)
	}
}
