package scenario

// BundledCorrections returns the corrections that a bundle lists; see Document.Corrected. It
// returns nil for a damaged bundle, which setup refuses.
func BundledCorrections(bundle []byte) []string {
	index, err := contentsOf(bundle)
	if err != nil || index == nil {
		return nil
	}
	return index.Corrections
}
