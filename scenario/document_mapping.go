package scenario

// MappingWith ends a help with the line for the section mappings that gives the file of v its entry
// with some additions. Each is a path of keys, followed by a value. It is for simnode itself.
func (v Node) MappingWith(additions ...[]string) string {
	m := v.doc.mappings.find(v.path, v.fileName())
	entry := m.copyOfEntry()
	for _, keys := range additions {
		last := len(keys) - 1
		putText(entry, keys[last], keys[:last]...)
	}
	return m.pasteable(entry)
}

// NoteFormat names the known format of the file of v in the summary. It is for simnode itself.
func (v Node) NoteFormat(format string) { v.doc.noteExport(v.fileName(), format) }
