package nodeloop

import (
	"errors"
	"fmt"

	"github.com/simnode/simnode/internal/protocol/control"
)

// The first byte of every payload on a link is its kind. Only KindControl is for the loop; the host
// handles the others.
const (
	KindControl  byte = iota + 1 // a control.Message
	KindQuestion                 // a request from one node to another
	KindAnswer                   // the response to a request
	KindCopy                     // traffic for the copy of a checkpoint
)

// Payload is a decoded payload.
type Payload struct {
	Kind byte
	// Data is the rest of the payload after the kind.
	Data []byte
	// Input is the input for the loop if Kind is KindControl.
	Input control.Input
}

// Decode decodes a payload from the node with the given name and boot ID. The result shares memory
// with the payload.
func Decode(from, boot string, payload []byte) (Payload, error) {
	if len(payload) == 0 {
		return Payload{}, errors.New("it is empty")
	}
	p := Payload{Kind: payload[0], Data: payload[1:]}
	switch p.Kind {
	case KindControl:
		m, err := control.Parse(p.Data)
		if err != nil {
			return Payload{}, err
		}
		p.Input = control.Heard{From: from, Boot: boot, Message: m}
	case KindQuestion, KindAnswer, KindCopy:
	default:
		return Payload{}, fmt.Errorf("it is of unknown kind %d", p.Kind)
	}
	return p, nil
}
