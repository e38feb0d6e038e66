package fedpb

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Call is any of the types CallRequest_….
type Call = isCallRequest_Call

// Callback is any of the types CallbackRequest_….
type Callback = isCallbackRequest_Callback

// Number returns the standard's field number of the call, also of one that fedpro.proto leaves out,
// whose Call is nil. It is 0 for an empty request.
func (r *CallRequest) Number() int { return member(r.ProtoReflect()) }

// Name returns the standard's name of the call, such as "timeAdvanceRequest", or else its number.
func (r *CallRequest) Name() string {
	switch n := r.Number(); {
	case 23 <= n && n <= 34:
		return [...]string{
			"requestFederationSave", "requestFederationSaveWithTime", "federateSaveBegun",
			"federateSaveComplete", "federateSaveNotComplete", "abortFederationSave",
			"queryFederationSaveStatus", "requestFederationRestore", "federateRestoreComplete",
			"federateRestoreNotComplete", "abortFederationRestore", "queryFederationRestoreStatus",
		}[n-23]
	case 78 <= n && n <= 86:
		return [...]string{
			"unconditionalAttributeOwnershipDivestiture", "negotiatedAttributeOwnershipDivestiture",
			"confirmDivestiture", "attributeOwnershipAcquisition",
			"attributeOwnershipAcquisitionIfAvailable", "attributeOwnershipReleaseDenied",
			"attributeOwnershipDivestitureIfWanted",
			"cancelNegotiatedAttributeOwnershipDivestiture", "cancelAttributeOwnershipAcquisition",
		}[n-78]
	}
	return memberName(r.ProtoReflect())
}

// Name returns the standard's name of the callback, such as "timeAdvanceGrant", or else its number.
func (r *CallbackRequest) Name() string { return memberName(r.ProtoReflect()) }

func member(m protoreflect.Message) int {
	if field := m.WhichOneof(m.Descriptor().Oneofs().Get(0)); field != nil {
		return int(field.Number())
	}
	number, _, _ := protowire.ConsumeTag(m.GetUnknown())
	return int(number)
}

func memberName(m protoreflect.Message) string {
	n := member(m)
	if field := m.Descriptor().Fields().ByNumber(protowire.Number(n)); field != nil {
		return string(field.Name())
	}
	return fmt.Sprintf("service number %d", n)
}

// result returns the field of CallResponse that holds the result of a call, or "" if it has none.
func result(call int) protoreflect.Name {
	switch call {
	case 1, 2, 3, 4:
		return "connected"
	case 15, 16, 17, 18:
		return "joined"
	case 60, 61, 109, 112, 113, 124, 126, 128, 129, 131, 135, 137, 141, 145:
		return "handle"
	case 63, 65, 67, 69, 122:
		return "retraction"
	case 88, 156, 158, 160, 162, 164, 168, 170, 172, 174, 175, 176, 177, 178:
		return "flag"
	case 100, 102:
		return "bound"
	case 101, 104:
		return "time"
	case 125, 127, 130, 132, 136, 138, 140, 142, 146:
		return "name"
	case 133, 134:
		return "rate"
	case 139:
		return "order"
	case 143, 144, 148:
		return "handles"
	case 147, 151, 152, 153, 154, 155:
		return "number"
	case 149:
		return "range"
	case 166:
		return "action"
	}
	return ""
}

// AppendResponse encodes the response to the call with this number. On the wire an exception is
// field 1. Anything else is field call+1, a message whose field 1 is the result.
func AppendResponse(b []byte, call int, r *CallResponse) ([]byte, error) {
	if e := r.GetException(); e != nil {
		return proto.MarshalOptions{}.MarshalAppend(b, &CallResponse{Exception: e})
	}
	if bound := r.GetBound(); result(call) == "bound" && !bound.GetValid() {
		// Pitch's C++ client decodes the time even if it is not valid.
		r = &CallResponse{Bound: &Optional{Value: NewUint64(0)}}
	}
	body, err := proto.Marshal(r)
	if err != nil {
		return b, err
	}
	if len(body) > 0 {
		number, kind, n := protowire.ConsumeField(body)
		want := r.ProtoReflect().Descriptor().Fields().ByName(result(call))
		if want == nil || want.Number() != number || n != len(body) {
			return b, fmt.Errorf("service number %d has the result %q, not {%v}", call, result(call), r)
		}
		// CallResponse has at most 15 fields, so each tag is one byte.
		body[0] = byte(protowire.EncodeTag(1, kind))
	}
	b = protowire.AppendTag(b, protowire.Number(call+1), protowire.BytesType)
	return protowire.AppendBytes(b, body), nil
}

// ParseResponse undoes AppendResponse.
func ParseResponse(b []byte) (*CallResponse, error) {
	r := new(CallResponse)
	number, kind, n := protowire.ConsumeTag(b)
	if n < 0 || kind != protowire.BytesType {
		return nil, errors.New("a response has neither a result nor an exception")
	}
	if number == 1 {
		return r, proto.Unmarshal(b, r)
	}
	body, n := protowire.ConsumeBytes(b[n:])
	if n < 0 {
		return nil, protowire.ParseError(n)
	}
	inner, kind, n := protowire.ConsumeTag(body)
	if inner != 1 {
		return r, nil
	}
	field := r.ProtoReflect().Descriptor().Fields().ByName(result(int(number) - 1))
	if field == nil {
		return r, nil
	}
	return r, proto.Unmarshal(append(protowire.AppendTag(nil, field.Number(), kind), body[n:]...), r)
}
