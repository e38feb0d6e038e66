package sim

import "github.com/simnode/simnode/internal/base/declared"

// This file serves containers that divide, as the blocks of a swarm do.

// ExpectDivision tells the engine that entities will spawn others far away to share their work, in
// a model with steps. Those then reach their regions within a few steps. It is a hint.
func (b *Builder) ExpectDivision() {
	b.mustBeInSetup("ExpectDivision")
	b.prog.expected.Division = true
}

// ExpectBlocks tells the engine which cells the blocks of a swarm will use. It is a hint, and only
// for package swarm.
func (b *Builder) ExpectBlocks(blocks declared.Blocks) {
	b.mustBeInSetup("ExpectBlocks")
	b.prog.blocks = append(b.prog.blocks, blocks)
}

// CanSpawnAnywhere reports whether Spawn takes any position, as it does without a Limits.Speed.
func (c *Context) CanSpawnAnywhere() bool { return c.shared.prog.Limits.Speed <= 0 }

// Advise adds a line to the warnings of the run, once however often it is called. The line must not
// name an entity or a time, since all different lines are kept.
func (c *Context) Advise(line string) { c.shared.prog.notes.add(line) }
