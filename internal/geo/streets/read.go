package streets

import (
	"fmt"
	"slices"

	"github.com/simnode/simnode/fp"
	"github.com/simnode/simnode/internal/formats/flaw"
	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/spatial"
	"github.com/simnode/simnode/textfile"
)

const (
	// maxText is the size in bytes of the largest table or TNTP file, also when unpacked.
	maxText = 256 << 20
	// maxVertices bounds the vertices of all roads together.
	maxVertices = 10_000_000
	// maxTurns bounds the pairs of links that meet at a junction.
	maxTurns = 50_000_000

	// linksPerTask is the number of links that a worker takes at once.
	linksPerTask = 1024

	cutHelp = "crop the file to the area of the scenario"
)

// Options say for whom roads are read. All errors of this package are of type *geodata.Problem.
type Options struct {
	// Profile is Cars, Bicycles or Walking.
	Profile string
	// Earth is set for a run on the earth, rather than on a plane.
	Earth bool
	// Units is for TNTP, and its capacities for tables too.
	Units Units
	// OneWay is "true" or "false" if the user has said whether the rows of a table that state no
	// direction are one-way.
	OneWay string
	// TrustsLengths is set if the user has said that the lengths are right.
	TrustsLengths bool
	// IgnoresCapacity is set if the roads will have no traffic.
	IgnoresCapacity bool
	// Team builds the network. The result is the same for any team.
	Team sim.Team
}

// builder holds a network while it is made.
type builder struct {
	Options
	Network
	space *spatial.Space
	// bans holds the turn restrictions by junction.
	bans map[int32][]ban
	// parts holds the strongly connected part of each link, once connect has set the turns.
	parts []int32
	// blank lists the properties in which 0 means that the value is unknown.
	blank  []string
	losses losses
	// knownIslands holds the IDs of the ways that have islandTag.
	knownIslands map[int64]bool
}

// build returns the network that read makes.
func (o Options) build(read func(b *builder) error) (*Network, error) {
	if !slices.Contains([]string{Cars, Bicycles, Walking}, o.Profile) {
		return nil, problemf(0, "expected cars, bicycles or walking",
			"unknown profile %s", flaw.Quote(o.Profile))
	}
	space, err := spaceOf(o.Earth)
	if err != nil {
		return nil, problemf(0, "", "%v", err)
	}
	b := &builder{Options: o, space: space}
	if err := read(b); err != nil {
		return nil, err
	}
	b.noteLosses()
	if b.whole != nil {
		whole := b.Network
		whole.graphFrom(b.whole)
		whole.whole = nil
		b.whole = &whole
	}
	return new(b.Network), nil
}

// spaceOf returns a space in which to measure.
func spaceOf(earth bool) (*spatial.Space, error) {
	spec := sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 1, Y: 1}}}
	if earth {
		spec.Kind, spec.Dims = sim.Earth, 3
	}
	return spatial.New(spec)
}

func problemf(line int, help, format string, args ...any) *geodata.Problem {
	return &geodata.Problem{Line: line, Text: fmt.Sprintf(format, args...), Help: help}
}

func (b *builder) warnf(help, format string, args ...any) {
	b.Warnings = append(b.Warnings, problemf(0, help, format, args...))
}

func (b *builder) notef(format string, args ...any) {
	b.Notes = append(b.Notes, fmt.Sprintf(format, args...))
}

// length returns the metres along a line, without regard to altitude.
func (b *builder) length(line ...sim.Vec) (metres float64) {
	for i := 1; i < len(line); i++ {
		from := sim.Vec{X: line[i-1].X, Y: line[i-1].Y}
		to := sim.Vec{X: line[i].X, Y: line[i].Y}
		metres += fp.Unfused(b.space.Distance(from, to))
	}
	return metres
}

// decode unpacks a file and converts it to UTF-8.
func decode(data []byte) (string, error) {
	data, err := textfile.Gunzip(data, maxText)
	if err == nil {
		data, err = textfile.Decode(data)
	}
	if err != nil {
		return "", problemf(0, "", "%v", err)
	}
	return string(data), nil
}
