package arithmetic

import (
	"bytes"
	"encoding/binary"
	"io"
	"maps"
	"testing"
)

func TestTheNameOfATypeIsNotTakenForAnAddress(t *testing.T) {
	const function, name = 0x61bb0, 0xddd20
	description := []uint64{16, 16, 0x14080802f2533aec, 0x2495610, 0x249acb8, name}
	data, err := binary.Append(nil, binary.LittleEndian, append(description, function))
	if err != nil {
		t.Fatal(err)
	}
	e := executable{base: 0x11000, code: make([]byte, name), data: []io.Reader{bytes.NewReader(data)}}
	stored, err := e.storedAddresses()
	if want := map[uint64]bool{function: true}; err != nil || !maps.Equal(stored, want) {
		t.Errorf("got %v, %v; want %v", stored, err, want)
	}
}

func TestOnlyExportedMathFunctionsCanBeValues(t *testing.T) {
	for function, want := range map[string]bool{
		"math.Tanh":          true,
		"math/cmplx.Exp":     true,
		"math.archExp2":      false,
		"math.archExp2.abi0": false,
		"math/big.NewFloat":  false,
	} {
		if got := isExportedMath(function); got != want {
			t.Errorf("%s: got %t, want %t", function, got, want)
		}
	}
}
