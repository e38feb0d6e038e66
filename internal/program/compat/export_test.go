package compat

// Features returns all that the table names.
func Features() []string { return allFeatures() }

// Names returns the names of all corrections.
func Names() (names []string) {
	for _, c := range table() {
		names = append(names, c.name)
	}
	return names
}
