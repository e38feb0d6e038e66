package evidence

import (
	"bytes"
	"encoding/gob"
)

// sentColumn is a Column as it passes between processes. Counts has an element for each value.
type sentColumn struct {
	Name   string
	Values []string
	Counts []int
}

// MarshalBinary lets a process pass a column to others of the same program.
func (c *Column) MarshalBinary() ([]byte, error) {
	sent := sentColumn{Name: c.Name, Values: c.Values()}
	for _, value := range sent.Values {
		sent.Counts = append(sent.Counts, *c.rows[value])
	}
	var data bytes.Buffer
	err := gob.NewEncoder(&data).Encode(sent)
	return data.Bytes(), err
}

// UnmarshalBinary reads what MarshalBinary has written.
func (c *Column) UnmarshalBinary(data []byte) error {
	var sent sentColumn
	err := gob.NewDecoder(bytes.NewReader(data)).Decode(&sent)
	*c = Column{Name: sent.Name, rows: map[string]*int{}}
	for i := range min(len(sent.Values), len(sent.Counts)) {
		c.rows[sent.Values[i]] = &sent.Counts[i]
	}
	return err
}
