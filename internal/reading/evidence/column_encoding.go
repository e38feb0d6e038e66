package evidence

import (
	"encoding/binary"

	"github.com/simnode/simnode/internal/base/wire"
)

// MarshalBinary lets a process pass a column to others of the same program.
func (c *Column) MarshalBinary() (data []byte, _ error) {
	appendText := func(text string) { data = append(binary.AppendUvarint(data, uint64(len(text))), text...) }
	appendText(c.Name)
	for _, value := range c.Values() {
		appendText(value)
		data = binary.AppendUvarint(data, uint64(*c.rows[value]))
	}
	return data, nil
}

// UnmarshalBinary reads what MarshalBinary has written.
func (c *Column) UnmarshalBinary(data []byte) error {
	r := wire.NewReader(data)
	text := func() string { return string(r.Bytes(int(r.Uvarint()))) }
	*c = Column{Name: text(), rows: map[string]*int{}}
	for r.Len() > 0 && r.Err() == nil {
		value := text()
		c.rows[value] = new(int(r.Uvarint()))
	}
	return r.Err()
}
