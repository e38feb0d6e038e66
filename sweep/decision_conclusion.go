package sweep

// concludeAlternatives returns the conclusion of a sweep that has run all its alternatives alike.
func (s *display) concludeAlternatives() string {
	return ""
}
