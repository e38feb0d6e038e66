package transport

import (
	"crypto/hmac"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"

	"github.com/simnode/simnode/internal/formats/secret"
	"github.com/simnode/simnode/internal/protocol/link"
)

// A connection starts with a preamble in each direction. A preamble consists of a four-byte magic,
// the protocol version (at the same offset in every version), one byte, and some strings, each
// prefixed with a one-byte length. The dialler's byte is the kind of stream. The listener's byte is
// 0 to accept and 1 to refuse.
//
// Each side also proves that it has Options.Key, with a hash of the key and of both sides' random
// challenges: the listener in its preamble, and the dialler right after that.

// errRefused means that the peer refused the connection. The wrapping error gives the reason.
var errRefused = errors.New("refused by the peer")

// errKey means that the peer has another key.
var errKey = errors.New("the two nodes have different gossip keys; give both the same --gossip-key-file, " +
	"which on loopback only the nodes of one user can do without")

const (
	preambleMagic = "SIMN"
	preambleHead  = len(preambleMagic) + 4 + 1
	// maxReason is the length in bytes to which a refusal's text is truncated.
	maxReason = 255
)

// preamble is the dialler's preamble.
type preamble struct {
	version uint32
	kind    byte
	cluster string
	// from is the dialling node. to is the node that it wants to reach, or empty for any node.
	from, to  string
	challenge string
}

func (p *preamble) append(b []byte) []byte {
	return appendPreamble(b, p.version, p.kind, p.cluster, p.from, p.to, p.challenge)
}

// The sides of a connection.
const (
	diallerSide  = "dialler"
	listenerSide = "listener"
)

// proof returns what one side sends to prove that it has the key. It covers both preambles, so it
// is of no use on another connection.
func (p *preamble) proof(key []byte, side string, a answer) string {
	return string(secret.Derive(key, side, string(p.append(nil)), a.name, a.challenge))
}

// checkProof returns errKey unless proof is the one that a side must send.
func (p *preamble) checkProof(key []byte, side string, a answer, proof string) error {
	if !hmac.Equal([]byte(proof), []byte(p.proof(key, side, a))) {
		return errKey
	}
	return nil
}

// answer is the listener's preamble.
type answer struct {
	version uint32
	// refused is the reason for a refusal, or empty if the connection is accepted.
	refused          string
	name             string
	challenge, proof string
}

func (a *answer) append(b []byte) []byte {
	if a.refused != "" {
		return appendPreamble(b, a.version, 1, a.refused[:min(len(a.refused), maxReason)])
	}
	return appendPreamble(b, a.version, 0, a.name, a.challenge, a.proof)
}

func appendPreamble(b []byte, version uint32, k byte, texts ...string) []byte {
	b = append(b, preambleMagic...)
	b = binary.LittleEndian.AppendUint32(b, version)
	return appendTexts(append(b, k), texts...)
}

func appendTexts(b []byte, texts ...string) []byte {
	for _, t := range texts {
		b = append(b, byte(len(t)))
		b = append(b, t...)
	}
	return b
}

// readHead reads the fixed-size part of a preamble.
func readHead(r io.Reader) (version uint32, k byte, err error) {
	var b [preambleHead]byte
	if _, err := io.ReadFull(r, b[:]); err != nil {
		return 0, 0, fmt.Errorf("no preamble: %w", err)
	}
	if string(b[:len(tlsMagic)]) == tlsMagic {
		return 0, 0, errPeerTLS
	}
	if string(b[:len(preambleMagic)]) != preambleMagic {
		return 0, 0, fmt.Errorf("%w: %q is not a simnode preamble", link.ErrFrame, b[:len(preambleMagic)])
	}
	return binary.LittleEndian.Uint32(b[len(preambleMagic):]), b[preambleHead-1], nil
}

func readTexts(r io.Reader, texts ...*string) error {
	var b [255]byte
	for _, t := range texts {
		if _, err := io.ReadFull(r, b[:1]); err != nil {
			return fmt.Errorf("truncated preamble: %w", err)
		}
		n := b[0]
		if _, err := io.ReadFull(r, b[:n]); err != nil {
			return fmt.Errorf("truncated preamble: %w", err)
		}
		*t = string(b[:n])
	}
	return nil
}

// readPreamble reads the dialler's preamble. If the protocol version differs, it stops after the
// fixed-size part, since the rest may have any layout.
func readPreamble(r io.Reader, version uint32) (p preamble, err error) {
	if p.version, p.kind, err = readHead(r); err != nil || p.version != version {
		return p, err
	}
	return p, readTexts(r, &p.cluster, &p.from, &p.to, &p.challenge)
}

// readAnswer reads the listener's preamble. It returns a refusal as an error.
func readAnswer(r io.Reader, self link.Identity) (a answer, err error) {
	version, status, err := readHead(r)
	if err != nil {
		return a, err
	}
	if version != self.Version {
		return a, fmt.Errorf("%w: the peer speaks version %d, this node (%s) version %d; run the same release on both",
			link.ErrVersion, version, self.Name, self.Version)
	}
	if status == 0 {
		err := readTexts(r, &a.name, &a.challenge, &a.proof)
		return a, err
	}
	if err := readTexts(r, &a.refused); err != nil {
		return a, err
	}
	return a, fmt.Errorf("%w: %s", errRefused, printable(a.refused))
}

// printable makes untrusted text safe to include in an error, without quoting it.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) || r == unicode.ReplacementChar {
			return '?'
		}
		return r
	}, text)
}

// check refuses a preamble that is not meant for self.
func (p *preamble) check(self link.Identity) error {
	switch {
	case p.version != self.Version:
		return fmt.Errorf("%w: it speaks version %d, this node (%s) version %d; run the same release on both",
			link.ErrVersion, p.version, self.Name, self.Version)
	case p.cluster != self.Cluster:
		return fmt.Errorf("%w: %s belongs to cluster %q, this node (%s) to %q", link.ErrCluster, p.from, p.cluster, self.Name, self.Cluster)
	case p.from == "":
		return fmt.Errorf("%w: it sent no name", link.ErrName)
	case p.to != "" && p.to != self.Name:
		return fmt.Errorf("%w: %s is trying to reach %q, but this is %q", link.ErrName, p.from, p.to, self.Name)
	}
	return nil
}
