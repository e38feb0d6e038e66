package scenario

// Nearest returns the candidate whose spelling is closest to word, or "" if none is close enough to
// suggest. Ties go to the earliest candidate.
func Nearest(word string, candidates []string) string { return nearest(word, candidates) }
