package node

import "os"

// SpillAt makes an empty assembly write its final states to files from the given size in bytes.
func (a *Assembly) SpillAt(limit int) { a.spool.limit = limit }

// SortedFile returns the file of the sorted final states, or nil.
func (a *Assembly) SortedFile() *os.File { return a.sorted.spool.file }
