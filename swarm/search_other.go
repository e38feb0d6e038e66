//go:build !amd64 || purego

package swarm

func (ix *index) search(centre *point) int { return ix.searchPortable(centre) }
