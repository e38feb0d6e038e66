package schema

import (
	"bytes"
	"compress/flate"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/simnode/simnode/sim"
)

// maxEncoded limits the memory that a damaged description can claim, in bytes.
const maxEncoded = 64 << 20

// Encode returns the stored form. Equal descriptions give equal bytes.
func (d *Description) Encode() []byte {
	data, _ := json.Marshal(&d.contents) // cannot fail for integers and strings
	return data
}

// Decode reads what Encode returned.
func Decode(data []byte) (*Description, error) {
	d := new(Description)
	err := json.Unmarshal(data, &d.contents)
	if err == nil {
		err = d.validate()
	}
	if err != nil {
		return nil, unreadable(err)
	}
	return d, nil
}

func unreadable(cause error) error {
	return fmt.Errorf("the stored description of the model cannot be read: %w", cause)
}

// Equal reports whether two programs have the same declarations in the same order.
func (d *Description) Equal(other *Description) bool {
	if d == nil || other == nil {
		return d == other
	}
	return bytes.Equal(d.Encode(), other.Encode())
}

// MarshalJSON returns the description as one compressed string, since every manifest holds it.
func (d *Description) MarshalJSON() ([]byte, error) {
	var packed bytes.Buffer
	w, err := flate.NewWriter(&packed, flate.DefaultCompression)
	if err != nil {
		return nil, err
	}
	if _, err := w.Write(d.Encode()); err != nil {
		return nil, err
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return json.Marshal(packed.Bytes())
}

// UnmarshalJSON reads what MarshalJSON returned.
func (d *Description) UnmarshalJSON(text []byte) error {
	var packed []byte
	if err := json.Unmarshal(text, &packed); err != nil {
		return unreadable(err)
	}
	data, err := io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(packed)), maxEncoded))
	if err != nil {
		return unreadable(err)
	}
	read, err := Decode(data)
	if err != nil {
		return err
	}
	*d = *read
	return nil
}

// validate checks all that Match and a Mapping rely on, and completes the types.
func (d *Description) validate() error {
	for id := range d.Types {
		if !d.Types.isValid(typeID(id)) {
			return fmt.Errorf("type %d is not valid", id)
		}
		d.Types.complete(typeID(id))
	}
	valid := true
	for _, k := range d.Kinds {
		valid = valid && d.Types.has(k.State)
	}
	for _, e := range d.Events {
		valid = valid && d.Types.has(e.Payload)
	}
	for _, p := range d.Publics {
		valid = valid && d.Types.isPlain(p.Type, sim.InlinePayload)
	}
	for _, l := range d.Layers {
		valid = valid && (l.Value == nil || d.Types.isPlain(*l.Value, sim.MaxGridValue))
	}
	for _, s := range d.Series {
		valid = valid && s.Labels >= 0
		for _, c := range s.Columns {
			valid = valid && d.Types.has(c.Type)
		}
	}
	if !valid {
		return errors.New("a declaration has no valid type")
	}
	return nil
}
