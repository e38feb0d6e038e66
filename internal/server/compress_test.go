package server

import (
	"testing"

	"github.com/simnode/simnode/internal/protocol/control"
)

// TestCompressedLinks runs a job with and without compression. The results are the same, and
// compression sends fewer bytes.
//
//simnode:race
func TestCompressedLinks(t *testing.T) {
	t.Parallel()
	// Each lookahead has so many events that their frames are worth compressing, and outweigh the
	// messages whose number depends on timing.
	path := file(t, "model: phold\nend: 1 s\nparams: {entities: 20000}\nrecord: {level: raw}\n")
	want, err := local(t, path, control.Spec{})
	if err != nil {
		t.Fatal(err)
	}
	sent := map[bool]uint64{}
	for _, compress := range []bool{false, true} {
		nodes := testCluster(t, 2, func(c *Config) { c.Compress = compress })
		c := client(t, nodes[0])
		job := submit(t, c, path, control.Spec{})
		if p := waitForEnd(t, c, job); p.Phase != control.Done {
			t.Fatalf("%+v", p)
		}
		same(t, fetch(t, c, job), want)
		for _, n := range nodes {
			for _, s := range n.cluster.LinkStats() {
				sent[compress] += s.Link.BytesSent
			}
		}
	}
	t.Logf("%d bytes, %d compressed", sent[false], sent[true])
	if sent[true] >= sent[false] {
		t.Errorf("compression made %d bytes of %d", sent[true], sent[false])
	}
}
