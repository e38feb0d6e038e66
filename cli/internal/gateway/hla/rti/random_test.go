package rti

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/internal/base/tier"
)

// A monkey makes calls of all services, with missing fields and wrong handles, between sensible
// ones that keep the federation alive.
type monkey struct {
	*stage
	rng *rand.Rand
	x   *execution
	// known is what each session has been told of objects, and log all that it has been told.
	known  map[string]map[uint32]bool
	log    []byte
	serial uint64
	// galt is the last GALT that each federate was told.
	galt map[string]uint64
}

func (m *monkey) scramble(message protoreflect.Message) {
	if h, ok := message.Interface().(*fedpb.Handle); ok {
		n := m.rng.Uint32N(5)
		h.Data = []*fedpb.Handle{fedpb.NewHandle(n), fedpb.NewHandle(2), fedpb.NewHandle(3),
			fedpb.NewHandle(m.x.lastObject - n), fedpb.NewHandle(m.x.lastRegion - n/2),
			fedpb.NewUint64(uint64(n) - 1), {Data: make([]byte, n)}}[m.rng.IntN(7)].Data
		return
	}
	for i := range message.Descriptor().Fields().Len() {
		switch field := message.Descriptor().Fields().Get(i); {
		case m.rng.IntN(10) == 0:
		case field.Message() == nil:
			m.set(message, field, []string{"true", "1", "4", "-7", "G", "Vehicle"}[m.rng.IntN(6)])
		case field.IsList():
			for range 1 + m.rng.IntN(2) {
				m.scramble(message.Mutable(field).List().AppendMutable().Message())
			}
		default:
			m.scramble(message.Mutable(field).Message())
		}
	}
}

const sensible = `publishObjectClassAttributes Bus place,colour
subscribeObjectClassAttributes Vehicle place,colour
registerObjectInstance Bus
updateAttributeValuesWithTime $o place:p,colour:c - $t
updateAttributeValuesWithTime $o place:p - $t
deleteObjectInstanceWithTime $o - $t
deleteObjectInstance $o
retract $m
enableTimeRegulation @1; enableTimeConstrained
nextMessageRequest $t
flushQueueRequest $t
queryGALT
subscribeObjectClassAttributes Federate federateName,timeRegulating,timeManagerState,GALT
subscribeObjectClassAttributes Federation federatesInFederation
createRegion X; setRangeBounds $r X 0:5; commitRegionModifications $r; associateRegionsForUpdates $o place/$r
subscribeObjectClassAttributesWithRegions Bus place/$r true
subscribeObjectClassDirectedInteractionsUniversally Vehicle Signal
publishObjectClassDirectedInteractions Vehicle Signal; sendDirectedInteractionWithTime Signal $o - - $t`

func (m *monkey) step(who string) {
	lines := strings.Split(sensible, "\n")
	line, now := lines[m.rng.IntN(len(lines))], 0
	switch f := m.x.federateNamed(who); {
	case f == nil:
		line = "connect; joinFederationExecutionWithName " + who + " test F"
		delete(m.known, who)
		delete(m.galt, who)
	case m.rng.IntN(300) == 0:
		m.do("%s crashes", who)
		return
	case m.rng.IntN(2) == 0:
		request := &fedpb.CallRequest{}
		fields := request.ProtoReflect().Descriptor().Fields()
		m.scramble(request.ProtoReflect().Mutable(fields.Get(m.rng.IntN(fields.Len()))).Message())
		m.send(who, request)
		return
	default:
		now = int(f.clock.Time())
	}
	for one := range strings.SplitSeq(line, ";") {
		request := &fedpb.CallRequest{}
		m.build(request, strings.Fields(os.Expand(one, func(key string) string {
			return map[string]string{"o": fmt.Sprint(int(m.x.lastObject) - m.rng.IntN(3)), "r": fmt.Sprint(m.x.lastRegion),
				"t": fmt.Sprint("@", now+m.rng.IntN(9)), "m": fmt.Sprint("@", m.serial)}[key]
		})))
		m.send(who, request)
	}
}

func (m *monkey) send(who string, request *fedpb.CallRequest) {
	m.listen()
	out, err := m.client(who).Call(m.Context(), request)
	m.log = fmt.Append(m.log, err)
	if err != nil {
		if strings.Contains(err.Error(), "does not support") || m.listen() > 0 {
			m.Fatalf("%v is not served, or has an effect although it is refused: %v", request, err)
		}
		return
	}
	if m.log, err = fedpb.AppendResponse(m.log, request.Number(), out); err != nil {
		m.Fatal(err)
	}
	if serial, ok := out.Retraction.GetValue().Uint64(); ok {
		m.serial = serial
	}
	if galt, ok := out.Bound.GetValue().Uint64(); ok && request.GetQueryGALT() != nil {
		if galt < m.galt[who] {
			m.Fatalf("the GALT of %s has fallen from %d to %d", who, m.galt[who], galt)
		}
		m.galt[who] = galt
	}
	if request.GetResignFederationExecution() != nil {
		delete(m.galt, who)
	}
	if r := request.GetLocalDeleteObjectInstance(); r != nil {
		remove(m.known, who, r.Subject.ID())
	}
}

// listen checks that reflections come between one discovery and one removal.
func (m *monkey) listen() (callbacks int) {
	for _, who := range keys(m.clients) {
		for c := m.poll(who); c != nil; c = m.poll(who) {
			callbacks++
			var err error
			m.log, err = proto.MarshalOptions{}.MarshalAppend(m.log, c)
			ok := err == nil
			if r := c.GetDiscoverObjectInstance(); r != nil {
				ok = ok && !m.known[who][r.Subject.ID()]
				put(m.known, who, r.Subject.ID(), true)
			} else if r := cmp.Or(c.GetReflectAttributeValues(), c.GetReflectAttributeValuesWithTime()); r != nil {
				ok = ok && m.known[who][r.Subject.ID()]
			} else if r := cmp.Or(c.GetRemoveObjectInstance(), c.GetRemoveObjectInstanceWithTime()); r != nil {
				ok = ok && m.known[who][r.Subject.ID()]
				remove(m.known, who, r.Subject.ID())
			}
			if !ok {
				m.Fatalf("%s got %v (%v), knowing %v", who, c, err, m.known[who])
			}
		}
	}
	return callbacks
}

// finish checks that nothing is stuck or left behind.
func (m *monkey) finish() {
	for _, f := range m.x.federates {
		if f.clock.Constrained() {
			m.do("%s disableTimeConstrained", f.name)
		}
		for _, v := range f.known {
			if v.queued != 0 || v.removal != nil {
				m.Fatalf("%s still waits: %+v", f.name, v)
			}
		}
		declared := len(f.defaults)
		for id := range uint32(32) {
			k := class{id >= 16, id % 16}
			declared += len(f.published[k].members()) + len(f.directs[k]) + len(f.heeds[k])
			for _, i := range f.subscribed[k] {
				declared += len(i)
			}
		}
		m.listen()
		m.do("%s crashes", f.name)
		if f.entries != declared {
			m.Fatalf("%s is charged %d entries for %d", f.name, f.entries, declared)
		}
	}
	remove(m.x.byClass, m.x.managed.class, m.x.managed.id)
	if x := m.x; len(x.objects)+len(x.byClass)+len(x.named)+len(x.reserved)+len(x.regions)+len(x.updateRegions)+len(x.points) > 0 {
		m.Fatalf("left behind: %+v", x)
	}
}

func TestRandomCallsKeepCausalityAndLeaveNothingBehind(t *testing.T) {
	usual := uint64(1)
	if tier.IsSlow() {
		usual = 12
	}
	for seed, end := tier.Seeds(usual); seed < end; seed++ {
		var logs [2][]byte
		for i := range logs {
			m := &monkey{stage: managedStage(t), galt: map[string]uint64{}, rng: rand.New(rand.NewPCG(seed, 0)), known: map[string]map[uint32]bool{}}
			m.x = m.rti.executions["F"]
			for range 2000 {
				m.step(string("abc"[m.rng.IntN(3)]))
				m.listen()
			}
			m.finish()
			logs[i] = m.log
		}
		if !bytes.Equal(logs[0], logs[1]) {
			t.Fatalf("seed %d: the same calls had other answers", seed)
		}
	}
}
