package stored

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"strings"
)

// Errors of Unseal. They are worded to follow the name of the file.
var (
	// ErrHeader means that the data does not start with the expected header.
	ErrHeader = errors.New("its first line is not a valid header")
	// ErrChecksum means that the data was altered or truncated.
	ErrChecksum = errors.New("its content does not match the SHA-256 in its first line")
)

// Hash returns the SHA-256 of data in hex.
func Hash(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

// Seal encodes v as indented JSON, preceded by a line that holds header and the Hash of the JSON.
func Seal(header string, v any) ([]byte, error) {
	body, err := json.MarshalIndent(v, "", " ")
	if err != nil {
		return nil, err
	}
	return withHeader(header, append(body, '\n')), nil
}

// SealCompact is like Seal, but adds no white space to the JSON.
func SealCompact(header string, v any) ([]byte, error) {
	body, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	return withHeader(header, body), nil
}

func withHeader(header string, body []byte) []byte {
	return append([]byte(header+Hash(body)+"\n"), body...)
}

// Unseal verifies the output of Seal or SealCompact and decodes it into v.
func Unseal(header string, data []byte, v any) error {
	line, body, _ := bytes.Cut(data, []byte{'\n'})
	sum, ok := strings.CutPrefix(string(line), header)
	switch {
	case !ok:
		return ErrHeader
	case sum != Hash(body):
		return ErrChecksum
	}
	return json.Unmarshal(body, v)
}
