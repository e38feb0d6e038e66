package fedpb

import (
	"encoding/hex"
	"slices"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

func TestResponsesHaveTheStandardsBytes(t *testing.T) {
	for _, c := range []struct {
		call     int
		response *CallResponse
		want     string
	}{
		{93, &CallResponse{}, "f20500"},
		{93, &CallResponse{Exception: &Exception{Name: "E"}}, "0a030a0145"},
		{88, &CallResponse{Flag: true}, "ca05020801"},
		{101, &CallResponse{Time: NewUint64(5)}, "b2060c0a0a0a080000000000000005"},
		{133, &CallResponse{Rate: 2}, "b20809090000000000000040"},
		{149, &CallResponse{Range: &Range{Upper: 7}}, "b209040a021007"},
	} {
		b, err := AppendResponse(nil, c.call, c.response)
		if err != nil || hex.EncodeToString(b) != c.want {
			t.Errorf("call %d: %x, %v; want %s", c.call, b, err, c.want)
		}
		if back, err := ParseResponse(b); err != nil || !proto.Equal(back, c.response) {
			t.Errorf("call %d came back as %v, %v", c.call, back, err)
		}
	}
	if _, err := AppendResponse(nil, 101, &CallResponse{Name: "x"}); err == nil {
		t.Error("the result of another call was encoded")
	}
}

func TestAnUndefinedBoundStillHasATime(t *testing.T) {
	b, _ := AppendResponse(nil, 100, &CallResponse{Bound: &Optional{}})
	r, err := ParseResponse(b)
	if _, ok := r.GetBound().GetValue().Uint64(); !ok || r.Bound.Valid {
		t.Error(r, err)
	}
}

func TestEveryCallOfTheStandardHasAName(t *testing.T) {
	want := map[int]string{1: "connect", 34: "queryFederationRestoreStatus", 80: "confirmDivestiture",
		93: "timeAdvanceRequest", 179: "service number 179"}
	var names []string
	for n := 1; n <= 179; n++ {
		r := new(CallRequest)
		err := proto.Unmarshal(append(protowire.AppendTag(nil, protowire.Number(n), protowire.BytesType), 0), r)
		name := r.Name()
		unnamed := name[len(name)-1] <= '9'
		if err != nil || r.Number() != n || unnamed != (n == 179) || slices.Contains(names, name) ||
			want[n] != "" && name != want[n] {
			t.Errorf("call %d is %d, %q, %v", n, r.Number(), name, err)
		}
		names = append(names, name)
	}
}

func TestMalformedHandlesAreNoHandles(t *testing.T) {
	set := NewHandleSet(7)
	set.Handles = append(set.Handles, nil, NewUint64(7), &Handle{Data: []byte{7}})
	if got := set.IDs(); !slices.Equal(got, []uint32{7, 0, 0, 0}) {
		t.Error(got)
	}
	if _, ok := NewHandle(7).Uint64(); ok {
		t.Error("a handle passed for a time")
	}
}
