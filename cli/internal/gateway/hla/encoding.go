package hla

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"unicode/utf16"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
	"github.com/simnode/simnode/sim"
)

// This file holds the encodings of IEEE 1516.2 that the run's FOM uses. All are big-endian.

func encodeWhole(n int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)) }

func encodeNumbers(list ...float64) []byte {
	b := make([]byte, 0, 8*len(list))
	for _, x := range list {
		b = binary.BigEndian.AppendUint64(b, math.Float64bits(x))
	}
	return b
}

func encodeVector(v sim.Vec) []byte { return encodeNumbers(v.X, v.Y, v.Z) }

func encodeText(text string) []byte { return fom.EncodeText(text) }

// encodeCell converts a value of a row, of one of the types of participant.Column.
func encodeCell(typ string, cell []byte) []byte {
	var word [8]byte
	copy(word[:], cell)
	switch bits := binary.LittleEndian.Uint64(word[:]); {
	case typ == "text":
		text, _, _ := bytes.Cut(cell, []byte{0})
		return encodeText(string(text))
	case typ == "bool":
		return []byte{0, 0, 0, min(cell[0], 1)}
	case typ == "float" && len(cell) == 4:
		return encodeNumbers(float64(math.Float32frombits(uint32(bits))))
	case typ == "int":
		shift := 64 - 8*len(cell)
		return encodeWhole(int64(bits<<shift) >> shift)
	default:
		return encodeWhole(int64(bits))
	}
}

func numberAt(b []byte) float64 { return math.Float64frombits(binary.BigEndian.Uint64(b)) }

func decodeVector(b []byte) (sim.Vec, error) {
	if len(b) != 24 {
		return sim.Vec{}, fmt.Errorf("it has %d bytes: expected three HLAfloat64BE, which have 24", len(b))
	}
	v := sim.Vec{X: numberAt(b), Y: numberAt(b[8:]), Z: numberAt(b[16:])}
	if !(max(math.Abs(v.X), math.Abs(v.Y), math.Abs(v.Z)) <= 1e15) {
		return sim.Vec{}, fmt.Errorf("it is (%g, %g, %g): expected numbers within 1e15", v.X, v.Y, v.Z)
	}
	return v, nil
}

func decodeText(b []byte) (string, error) {
	if len(b) < 4 || 2*int64(binary.BigEndian.Uint32(b)) != int64(len(b)-4) {
		return "", errors.New("expected an HLAunicodeString: a 4-byte count followed by that many UTF-16BE code units")
	}
	n := len(b)/2 - 2
	if n > sim.MaxInputText {
		return "", fmt.Errorf("it has %d characters: expected at most %d", n, sim.MaxInputText)
	}
	units := make([]uint16, n)
	for i := range units {
		units[i] = binary.BigEndian.Uint16(b[4+2*i:])
	}
	return string(utf16.Decode(units)), nil
}

// decodeField returns a value for participant.Input.
func decodeField(typ sim.InputType, b []byte) (any, error) {
	switch {
	case typ == sim.TextInput || typ == sim.EntityInput:
		return decodeText(b)
	case typ == sim.BoolInput:
		if len(b) != 4 || binary.BigEndian.Uint32(b) > 1 {
			return nil, errors.New("expected an HLAboolean: 0 or 1 in 4 bytes")
		}
		return b[3] == 1, nil
	case len(b) != 8:
		return nil, fmt.Errorf("it has %d bytes: expected an 8-byte %s", len(b), typ)
	case typ == sim.NumberInput:
		return numberAt(b), nil
	case typ == sim.DurationInput:
		return sim.Duration(binary.BigEndian.Uint64(b)), nil
	}
	return int64(binary.BigEndian.Uint64(b)), nil
}
