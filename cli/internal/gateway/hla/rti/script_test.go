package rti

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
)

// A stage runs scripts on a federation F with integer time, which a, b and c have joined.
//
// A line is a session, a service and its arguments in the order of fedpro.proto, then perhaps
// "! Exception" or "= field value". The indented lines after it are all the callbacks that it
// causes, with as many arguments as matter. A handle is a name from testdata/traffic.xml, a
// federate, or the n-th object (o1) or region (r1). @5 is a time or retraction; - is nothing, and
// nobody is an empty handle.
type stage struct {
	testing.TB
	rti     *RTI
	clients map[string]*fedpro.Client
	symbols map[string]uint32
	xml     []byte
	notes   []string
}

func newStage(t testing.TB) *stage {
	s := &stage{TB: t, clients: map[string]*fedpro.Client{}}
	s.symbols = map[string]uint32{"a": 1, "b": 2, "c": 3, "d": 4, "Vehicle": 2, "Bus": 3,
		"privilege": 1, "place": 2, "colour": 3, "seats": 4, "Signal": 2, "Horn": 3, "text": 1,
		"pitch": 2, "X": 3, "Y": 4, "reliable": 1, "bestEffort": 2}
	var err error
	if s.xml, err = os.ReadFile("testdata/traffic.xml"); err != nil {
		t.Fatal(err)
	}
	s.rti = New(Options{
		Notify:      func(n string) { s.rti.Status(); s.notes = append(s.notes, n) },
		AutoProvide: func(_, name string) bool { return name == "provider" },
	})
	s.run("a connect\nb connect\nc connect\na createFederationExecutionWithTime F traffic HLAinteger64Time")
	for _, name := range keys(s.clients) {
		s.do("%s joinFederationExecutionWithName %[1]s test F", name)
	}
	return s
}

func (s *stage) client(name string) *fedpro.Client {
	if s.clients[name] == nil {
		s.clients[name] = fedpro.Local(s.rti)
		s.Cleanup(s.clients[name].Close)
	}
	return s.clients[name]
}

// set parses a word into a field. Lists are separated by commas and fields by colons, but an
// association is attributes/regions.
func (s *stage) set(m protoreflect.Message, field protoreflect.FieldDescriptor, word string) {
	n, _ := strconv.Atoi(word)
	switch kind := field.Kind(); {
	case word == "-":
	case field.IsList() && kind == protoreflect.StringKind:
		for item := range strings.SplitSeq(word, ",") {
			m.Mutable(field).List().Append(protoreflect.ValueOf(item))
		}
	case field.IsList():
		items := strings.Split(word, ",")
		if strings.Contains(word, "/") {
			items = []string{strings.Replace(word, "/", ":", 1)}
		}
		for _, item := range items {
			s.fill(m.Mutable(field).List().AppendMutable().Message(), item)
		}
	case kind == protoreflect.MessageKind:
		s.fill(m.Mutable(field).Message(), word)
	case kind == protoreflect.EnumKind:
		if v := field.Enum().Values().ByName(protoreflect.Name(word)); v != nil {
			n = int(v.Number())
		}
		m.Set(field, protoreflect.ValueOf(protoreflect.EnumNumber(n)))
	default:
		m.Set(field, protoreflect.ValueOf(map[string]any{"string": word, "bytes": []byte(word),
			"bool": word == "true", "uint32": uint32(n), "int32": int32(n), "double": float64(n)}[kind.String()]))
	}
}

func (s *stage) fill(m protoreflect.Message, word string) {
	switch v := m.Interface().(type) {
	case *fedpb.Module:
		v.File = &fedpb.File{Name: word, Content: s.xml}
	case *fedpb.Handle:
		if word == "nobody" {
			return
		}
		n, err := strconv.Atoi(strings.TrimLeft(word, "@or"))
		if err != nil && s.symbols[word] == 0 {
			s.Fatalf("%q is no handle", word)
		}
		v.Data = fedpb.NewHandle(uint32(n) + s.symbols[word]).Data
		if word[0] == '@' {
			v.Data = fedpb.NewUint64(uint64(n)).Data
		}
	default:
		fields := m.Descriptor().Fields()
		for i, part := range strings.SplitN(word, ":", fields.Len()) {
			s.set(m, fields.Get(i), part)
		}
	}
}

// build sets a call or callback from its name and arguments.
func (s *stage) build(outer proto.Message, words []string) protoreflect.FieldDescriptor {
	field := outer.ProtoReflect().Descriptor().Fields().ByTextName(words[0])
	if field == nil {
		s.Fatalf("%q is no service", words[0])
	}
	m := outer.ProtoReflect().Mutable(field).Message()
	for i, word := range words[1:] {
		s.set(m, m.Descriptor().Fields().Get(i), word)
	}
	return field
}

func (s *stage) call(who string, request *fedpb.CallRequest, exception string) *response {
	s.Helper()
	out, err := s.client(who).Call(s.Context(), request)
	if (err != nil || exception != "") && (exception == "" || !strings.HasPrefix(fmt.Sprint(err), exception+":")) {
		s.Fatalf("%s %.300v: got %v, want %q", who, request, err, exception)
	}
	return out
}

func (s *stage) do(format string, args ...any) {
	s.Helper()
	line, exception, _ := strings.Cut(fmt.Sprintf(format, args...), " ! ")
	line, result, _ := strings.Cut(line, " = ")
	words, request := strings.Fields(line), &fedpb.CallRequest{}
	if words[1] == "crashes" {
		s.client(words[0]).Abort()
		delete(s.clients, words[0])
		return
	}
	s.build(request, words[1:])
	got := s.call(words[0], request, exception)
	want := (&response{}).ProtoReflect()
	if field, value, ok := strings.Cut(result, " "); ok {
		s.set(want, want.Descriptor().Fields().ByTextName(field), value)
		if !proto.Equal(got, want.Interface()) {
			s.Fatalf("%s: got %v, want %s", line, got, result)
		}
	}
}

// poll returns the next callback, or nil.
func (s *stage) poll(who string) *fedpb.CallbackRequest {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	callback, _ := s.client(who).Next(ctx)
	return callback
}

func (s *stage) run(script string) {
	s.Helper()
	for i, line := range strings.Split(script+"\n", "\n") {
		words := strings.Fields(line)
		if !strings.HasPrefix(line, " ") {
			for who := range s.clients {
				if extra := s.poll(who); extra != nil {
					s.Fatalf("line %d: %s also got %.300v", i, who, extra)
				}
			}
			if line != "" && line[0] != '#' {
				s.do("%s", line)
			}
			continue
		}
		got, want := s.poll(words[0]), &fedpb.CallbackRequest{}
		field := s.build(want, words[1:])
		same := got.Name() == want.Name()
		for j := range words[2:] {
			arg := field.Message().Fields().Get(j)
			same = same && got.ProtoReflect().Get(field).Message().Get(arg).Equal(want.ProtoReflect().Get(field).Message().Get(arg))
		}
		if !same {
			s.Fatalf("line %d: got %.600v, want%s", i+1, got, line)
		}
	}
}

func TestScripts(t *testing.T) {
	for _, name := range []string{"federation", "points", "objects", "interactions", "time", "removal",
		"regions", "advisories", "support"} {
		t.Run(name, func(t *testing.T) {
			script, err := os.ReadFile("testdata/" + name + ".txt")
			if err != nil {
				t.Fatal(err)
			}
			newStage(t).run(string(script))
		})
	}
}
