package link

import (
	"encoding/binary"
	"errors"
	"fmt"
)

// Identity identifies one end of a link.
type Identity struct {
	// Cluster and Name are the names of the cluster and the node, 1 to 255 bytes each.
	Cluster, Name string
	// Boot is the boot ID: 1 to 255 random bytes, drawn when the process starts.
	Boot string
	// Session distinguishes successive sessions of one process with the same peer.
	Session uint64
	// Version is the protocol version of this layer and all layers above it.
	Version uint32
}

// Check returns an error if Cluster, Name or Boot is empty or longer than 255 bytes.
func (id Identity) Check() error {
	var errs []error
	for _, f := range []struct{ what, text string }{{"cluster name", id.Cluster}, {"node name", id.Name}, {"boot id", id.Boot}} {
		if len(f.text) == 0 || len(f.text) > 255 {
			errs = append(errs, fmt.Errorf("%s of %d bytes, 1 to 255 expected", f.what, len(f.text)))
		}
	}
	return errors.Join(errs...)
}

// end identifies the process and session at one end of a link.
type end struct {
	boot    string
	session uint64
}

func (e end) String() string { return fmt.Sprintf("%s/%d", e.boot, e.session) }

// token returns the 64-bit FNV-1a hash that marks frames from one end to another.
func token(from, to end) uint64 {
	h := uint64(14695981039346656037)
	for _, e := range [2]end{from, to} {
		var fixed [9]byte
		fixed[0] = byte(len(e.boot))
		binary.LittleEndian.PutUint64(fixed[1:], e.session)
		for _, b := range fixed {
			h = (h ^ uint64(b)) * 1099511628211
		}
		for i := range len(e.boot) {
			h = (h ^ uint64(e.boot[i])) * 1099511628211
		}
	}
	return h
}

// hello is the handshake message by which two sessions identify each other.
type hello struct {
	from Identity
	// toName is the addressed node, and to is the addressed end, if it is known.
	toName string
	to     end
	// number is a challenge that the other end must echo. echo is the other end's challenge.
	number, echo uint64
	// received acknowledges the addressee's data frames up to this sequence number.
	received uint64
	// asks requests a hello in reply.
	asks bool
}

const helloMagic = "simnode link\n"

// append appends the encoding of h to b. The version has the same offset in every protocol version.
func (h *hello) append(b []byte) []byte {
	b = append(b, helloMagic...)
	b = binary.LittleEndian.AppendUint32(b, h.from.Version)
	for _, s := range [...]string{h.from.Cluster, h.from.Name, h.from.Boot, h.toName, h.to.boot} {
		b = append(b, byte(len(s)))
		b = append(b, s...)
	}
	for _, n := range [...]uint64{h.from.Session, h.to.session, h.number, h.echo, h.received} {
		b = binary.LittleEndian.AppendUint64(b, n)
	}
	if h.asks {
		return append(b, 1)
	}
	return append(b, 0)
}

// parseHello decodes a hello. If the protocol version differs, it decodes only the version and
// ignores the rest.
func parseHello(b []byte, version uint32) (h hello, err error) {
	if len(b) < len(helloMagic)+4 || string(b[:len(helloMagic)]) != helloMagic {
		return h, fmt.Errorf("%w: not a simnode hello", ErrFrame)
	}
	b = b[len(helloMagic):]
	h.from.Version = binary.LittleEndian.Uint32(b)
	if h.from.Version != version {
		return h, nil
	}
	b = b[4:]
	for _, s := range [...]*string{&h.from.Cluster, &h.from.Name, &h.from.Boot, &h.toName, &h.to.boot} {
		if len(b) == 0 || len(b) < 1+int(b[0]) {
			return h, fmt.Errorf("%w: truncated hello", ErrFrame)
		}
		*s, b = string(b[1:1+int(b[0])]), b[1+int(b[0]):]
	}
	numbers := [...]*uint64{&h.from.Session, &h.to.session, &h.number, &h.echo, &h.received}
	if len(b) != 8*len(numbers)+1 || b[len(b)-1] > 1 {
		return h, fmt.Errorf("%w: a hello with %d bytes of numbers, %d expected", ErrFrame, len(b), 8*len(numbers)+1)
	}
	for _, n := range numbers {
		*n, b = binary.LittleEndian.Uint64(b), b[8:]
	}
	h.asks = b[0] == 1
	if err := h.from.Check(); err != nil {
		return h, fmt.Errorf("%w: %v", ErrFrame, err)
	}
	return h, nil
}
