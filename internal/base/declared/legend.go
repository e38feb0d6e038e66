package declared

// Legend is what the live view and the report say about a kind of entities.
type Legend struct {
	// Internal is set if the kind stays out of the legend.
	Internal bool
	// Meanings describes its attributes, or those of the agents that it holds, by name. The values
	// of a field are its attribute "value".
	Meanings map[string]Meaning
}

// Meaning says what the values on a scale stand for.
type Meaning struct {
	Unit, Doc string
	// Turn is a full turn in Unit if the values are angles, and otherwise 0.
	Turn float64
}
