package rti

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

// A call is a request under the standard's name of its service.
type call struct {
	name string
	// args has the type that fedpro.proto gives the service. It is nil for one that is not there.
	args proto.Message
}

type response = fedpb.CallResponse

func unwrap(request *fedpb.CallRequest) call {
	m := request.ProtoReflect()
	field := m.WhichOneof(m.Descriptor().Oneofs().Get(0))
	if field == nil {
		return call{name: request.Name()}
	}
	args := m.Get(field).Message()
	if !args.IsValid() {
		args = args.New()
	}
	return call{string(field.Name()), args.Interface()}
}

// says tells the forms of a service apart by a word in their names, such as "Passively".
func (c call) says(word string) bool { return strings.Contains(c.name, word) }

func (c call) subject() *fedpb.Handle {
	return c.args.(interface{ GetSubject() *fedpb.Handle }).GetSubject()
}

func (c call) members() *fedpb.HandleSet {
	return c.args.(interface{ GetMembers() *fedpb.HandleSet }).GetMembers()
}

func (c call) other() *fedpb.Handle {
	return c.args.(interface{ GetOther() *fedpb.Handle }).GetOther()
}

func (c call) time() *fedpb.Handle {
	return c.args.(interface{ GetTime() *fedpb.Handle }).GetTime()
}

func (c call) text() string { return c.args.(interface{ GetName() string }).GetName() }

func (c call) tag() []byte { return c.args.(interface{ GetTag() []byte }).GetTag() }

// numbers decodes a set of handles. Such sets are sorted slices throughout.
func numbers(handles *fedpb.HandleSet) []uint32 { return distinct(handles.IDs()) }

func distinct[T cmp.Ordered](list []T) []T {
	slices.Sort(list)
	return slices.Compact(list)
}

func keys[K cmp.Ordered, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }

func has(set []uint32, n uint32) bool {
	_, found := slices.BinarySearch(set, n)
	return found
}

func minus(a, b []uint32) []uint32 { return filter(a, func(n uint32) bool { return !has(b, n) }) }

// filter leaves all unchanged, and returns it without a copy if everything is kept.
func filter[T any](all []T, keep func(T) bool) []T {
	for i, v := range all {
		if keep(v) {
			continue
		}
		kept := all[:i:i]
		for _, v := range all[i+1:] {
			if keep(v) {
				kept = append(kept, v)
			}
		}
		return kept
	}
	return all
}
