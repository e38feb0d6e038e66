package node

// Sheets returns how many entities of each kind the regions of each sheet own.
func (in Inside) Sheets() (counts [][]int) {
	for range in.w.placement.Map.Sheets() {
		counts = append(counts, make([]int, len(in.w.prog.Kinds)))
	}
	for _, r := range in.w.rs {
		r.ents.each(func(_ uint32, e *entity) { counts[in.w.placement.Map.SheetOf(r.id)][e.kind]++ })
	}
	return counts
}
