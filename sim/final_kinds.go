package sim

// SetFinalKinds declares that results, pictures and files read the final states and positions of
// only these kinds, or with 0 of none. Nodes then do not send the others to the recorder, and Final
// lacks them in every layout. Grids, fields and totals can always be read.
func (b *Builder) SetFinalKinds(kinds KindSet) {
	b.mustBeInSetup("SetFinalKinds")
	b.warnIfReplaced("SetFinalKinds", b.prog.unread != 0 && b.prog.unread != ^kinds)
	b.prog.unread = ^kinds
}

// IsFinalKind reports whether Final has the entities of a kind; see Builder.SetFinalKinds.
func (p *Program) IsFinalKind(kind uint16) bool {
	return p.unread>>kind&1 == 0 || p.Kinds[kind].Tiles
}
