package fedpro

import (
	"fmt"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

// defaultSilence leaves room for clients that send a heartbeat once a minute, as is their default.
const defaultSilence = 90 * time.Second

// The limits, which docs/reference/hla-services.md lists.
const (
	maxSessions   = 256
	maxHandshakes = 256
	handshakeTime = 10 * time.Second
	farewellTime  = 5 * time.Second
	maxFrame      = 16 << 20
	maxFields     = 1 << 18   // in one call, since two bytes can decode to a hundred
	maxBacklog    = 320 << 20 // bytes not yet written to one peer; one grant may release 256 MiB
	maxBacklogs   = 2 << 30   // of all peers, beyond which each is allowed only tollStep
	maxHistory    = 16 << 20  // bytes written and not acknowledged; more than sockets buffer
	maxInbox      = 512 << 20 // bytes of callbacks that wait for Client.Next
)

func parseCall(f frame) (*fedpb.CallRequest, error) {
	if f.size > maxFrame {
		return nil, fmt.Errorf("the call has %d bytes, and the limit is %d MiB: send less at a time",
			f.size, maxFrame>>20)
	}
	request := new(fedpb.CallRequest)
	if len(f.body) > 2*maxFields && fields(f.body, request.ProtoReflect().Descriptor()) > maxFields {
		return nil, fmt.Errorf("the call has more than %d fields: send less at a time", maxFields)
	}
	if err := proto.Unmarshal(f.body, request); err != nil {
		return nil, fmt.Errorf("the call is not a CallRequest of IEEE 1516.1-2025: %w", err)
	}
	return request, nil
}

// fields counts the fields of a message at all depths, until they are too many. No message of fedpb
// contains itself, which bounds the depth.
func fields(b []byte, message protoreflect.MessageDescriptor) (count int) {
	for ; count <= maxFields; count++ {
		number, kind, size := protowire.ConsumeField(b)
		if size < 0 {
			break
		}
		field := message.Fields().ByNumber(number)
		if kind == protowire.BytesType && field != nil && field.Message() != nil {
			_, _, tag := protowire.ConsumeTag(b)
			inner, _ := protowire.ConsumeBytes(b[tag:])
			count += fields(inner, field.Message())
		}
		b = b[size:]
	}
	return count
}

const (
	tollStep  = 4 << 20         // the backlog at which the toll starts, and by which it doubles
	maxToll   = time.Second     // for one call
	stallTime = 2 * time.Second // without progress, after which a peer is not waited for
)

// A toll slows down those who send faster than a receiver reads. Each byte that is added to a long
// backlog costs time, which the caller's session waits before its next call. The price rises with
// the backlog, so a flood settles at the receiver's speed, and who sends little pays little.
//
// An Outlet does not learn whose call caused a callback. It is taken to be the first to end of the
// calls then in progress, which is nearly always the one that had the Service's lock.
type toll struct {
	total  atomic.Int64
	unpaid atomic.Int64
}

func (t *toll) charge(size, backlog int) {
	rate := int64(32<<20) >> min(backlog/tollStep, 9) // bytes a second
	cost := int64(size) * int64(time.Second) / rate
	t.unpaid.Add(cost)
	t.total.Add(cost)
}

// collect makes a call, and returns its cost.
func (t *toll) collect(call func()) time.Duration {
	before := t.total.Load()
	call()
	cost := t.total.Load() - before
	if cost == 0 {
		return 0
	}
	return min(time.Duration(min(cost, t.unpaid.Swap(0))), maxToll)
}
