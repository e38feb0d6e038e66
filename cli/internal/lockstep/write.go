package lockstep

import (
	"github.com/simnode/simnode/internal/base/wire"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// write sends a block of inputs. The JSON of the call is followed by an array of IDs, and by an
// array of floats for each of c.Columns. Each array is prefixed with its size in bytes, as a
// uint64.
func write(r run, c *call, a *answer) error {
	arrays := wire.NewReader(c.arrays)
	next := func() []byte { return arrays.Bytes(int(arrays.Uint64())) }
	in := participant.Input{
		Name:    c.Input,
		Values:  c.Fields,
		IDs:     wordsOf[sim.EntityID](next()),
		Columns: map[string]node.Packed[float64]{},
	}
	for _, name := range c.Columns {
		in.Columns[name] = wordsOf[float64](next())
	}
	if err := arrays.Done(); err != nil {
		return usage.Errorf("the arrays of the request: %v", err)
	}
	return sendAll(r, c, a, []participant.Input{in})
}
