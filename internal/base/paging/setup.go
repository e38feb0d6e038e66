package paging

// Observer follows the growth of a setup's states, whether or not the run pages.
type Observer interface {
	// Adding announces entities with states of the given size in bytes.
	Adding(entities int, size uintptr, canBePaged bool)
	// HasRoom reports whether setup may take so many bytes at once, without calls of Adding.
	HasRoom(bytes uint64) bool
}

// Dir is the directory in which a process creates its paging files.
type Dir string
