package rti

import (
	"archive/zip"
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/timing"
)

func TestUnservedCallsAreNamed(t *testing.T) {
	s, save := newStage(t), &fedpb.CallRequest{}
	save.ProtoReflect().SetUnknown([]byte{0xba, 1, 0}) // field 23
	s.call("d", save, "NotConnected")
	s.do("d connect")
	s.call("d", save, "FederateNotExecutionMember")
	s.call("a", &fedpb.CallRequest{}, internalError)
	_, err := s.client("a").Call(t.Context(), save)
	if !strings.HasPrefix(fmt.Sprint(err), "RTIinternalError: simnode does not support requestFederationSave;") {
		t.Fatal(err)
	}
}

type recorder []string

func (r *recorder) Respond(*response)                 { *r = append(*r, "response") }
func (r *recorder) Callback(c *fedpb.CallbackRequest) { *r = append(*r, c.Name()) }

func TestAResponsePrecedesItsCallbacks(t *testing.T) {
	var got recorder
	a := New(Options{}).Open(&got)
	a.Call(&fedpb.CallRequest{Call: &fedpb.CallRequest_Connect{}})
	a.Call(&fedpb.CallRequest{Call: &fedpb.CallRequest_ListFederationExecutions{}})
	if !slices.Equal(got, recorder{"response", "response", "reportFederationExecutions"}) {
		t.Fatal(got)
	}
}

func TestStatusAndNotes(t *testing.T) {
	s := newStage(t)
	for _, line := range []string{"a enableTimeRegulation @2", "b enableTimeConstrained", "b timeAdvanceRequest @5", "c crashes"} {
		s.do("%s", line)
	}
	want := "[{F [{a test true false 0 2  []} {b test false true 0  timeAdvanceRequest(5) [a]}]}]"
	if got := fmt.Sprint(s.rti.Status()); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	s.do("a resignFederationExecution")
	if !slices.Equal(s.notes[2:], []string{`federate "c" joined federation "F"`,
		`federate "c" of federation "F" was lost and has been resigned: it broke off its session`,
		`federate "a" resigned from federation "F"`}) {
		t.Error(s.notes)
	}
}

func zipped(files ...[]byte) *fedpb.Module {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for i, content := range files {
		f, _ := w.Create(strconv.Itoa(i))
		f.Write(content)
	}
	w.Close()
	return &fedpb.Module{Compressed: b.Bytes()}
}

func TestModulesAreCheckedAndSetSwitches(t *testing.T) {
	s := newStage(t)
	s.do("d connect")
	join := func(exception string, list ...*fedpb.Module) {
		t.Helper()
		s.call("d", &fedpb.CallRequest{Call: &fedpb.CallRequest_JoinFederationExecutionWithModules{
			JoinFederationExecutionWithModules: &fedpb.Join{Federation: "F", Modules: &fedpb.ModuleSet{Modules: list}}}}, exception)
	}
	join("CouldNotOpenFOM", &fedpb.Module{Url: "testdata/traffic.xml"})
	join("ErrorReadingFOM", &fedpb.Module{Compressed: s.xml})
	join("ErrorReadingFOM", zipped(s.xml, s.xml))
	join("ErrorReadingFOM", zipped(s.xml[:200]))
	join("ErrorReadingFOM", slices.Repeat([]*fedpb.Module{zipped(s.xml)}, maxModules+1)...)
	join("InconsistentFOM", zipped(bytes.ReplaceAll(s.xml, []byte("1000"), []byte("10"))))
	room := 100
	if e := try(func() { parse(zipped(s.xml), "FOM", &room) }); !strings.Contains(e.GetDetails(), "limit") || room != -1 {
		t.Errorf("unpacked %d bytes too many: %v", -room, e)
	}
	join("", zipped(s.xml), zipped([]byte(`<objectModel><switches><autoProvide isEnabled="true"/>
<attributeScopeAdvisory isEnabled="true"/><allowRelaxedDDM isEnabled="true"/>
<automaticResignAction resignAction="DeleteObjects"/></switches></objectModel>`)))
	s.run(`d getAutomaticResignDirective = action DELETE_OBJECTS
d getAllowRelaxedDDMSwitch = flag false
d subscribeObjectClassAttributes Bus place
a publishObjectClassAttributes Bus place
a registerObjectInstance Bus
  d discoverObjectInstance o1
  d attributesInScope o1 place
  a provideAttributeValueUpdate o1 place`)
	if !strings.Contains(s.notes[len(s.notes)-1], "allowRelaxedDDM") {
		t.Error(s.notes)
	}
}

func TestLimitsRefuseAndRecover(t *testing.T) {
	s := newStage(t)
	s.rti.limits = limits{federations: 1, federates: 3, objects: 1, regions: 1, names: 1, entries: 3}
	s.run(`a createFederationExecution G traffic ! RTIinternalError
d connect
d joinFederationExecution test F ! RTIinternalError
c crashes
d joinFederationExecution ` + strings.Repeat("x", maxNameBytes+1) + ` F ! RTIinternalError
d joinFederationExecution test F
a registerFederationSynchronizationPoint p ! RTIinternalError
a reserveMultipleObjectInstanceNames x,y ! RTIinternalError
a publishObjectClassAttributes Bus place
a subscribeObjectClassAttributes Bus place,seats ! RTIinternalError
a registerObjectInstance Bus
a registerObjectInstance Bus ! RTIinternalError
a deleteObjectInstance o1
a registerObjectInstance Bus
a createRegion X
b createRegion X ! RTIinternalError
a crashes
b createRegion X`)
}

func TestAFederateThatNeverAdvancesIsResigned(t *testing.T) {
	s := newStage(t)
	s.run("a publishInteractionClass Horn\nb subscribeInteractionClass Horn\nb enableTimeConstrained\n b timeConstrainedEnabled")
	send := &fedpb.Send{Subject: fedpb.NewHandle(s.symbols["Horn"]), Tag: make([]byte, 1<<20)}
	for range timing.MaxBacklog>>20 + 1 {
		s.call("a", &fedpb.CallRequest{Call: &fedpb.CallRequest_SendInteraction{SendInteraction: send}}, "")
	}
	s.run(" b federateResigned\nb queryGALT ! FederateNotExecutionMember\nb joinFederationExecution test F")
}

//simnode:race
func TestConcurrentJoinersKeepAllModules(t *testing.T) {
	s := newStage(t)
	var wg sync.WaitGroup
	for i := range 8 {
		s.do("j%d connect", i)
		s.xml = fmt.Appendf(nil, "<objectModel><objects><objectClass><name>C%d</name></objectClass></objects></objectModel>", i)
		client, join := s.client(fmt.Sprint("j", i)), &fedpb.CallRequest{}
		s.build(join, []string{"joinFederationExecutionWithModules", "test", "F", "own"})
		wg.Go(func() {
			if _, err := client.Call(t.Context(), join); err != nil {
				t.Error(err)
			}
			client.Abort()
		})
	}
	wg.Wait()
	for i := range 8 {
		s.do("a getObjectClassHandle C%d", i)
	}
}

func TestWhoFloodsAnEssentialFederateIsRefused(t *testing.T) {
	s := newStage(t)
	s.run(`d connect
d joinFederationExecutionWithName provider test F
d subscribeInteractionClass Signal
d enableTimeConstrained
  d timeConstrainedEnabled
a publishInteractionClass Signal
a enableTimeRegulation @1
  a timeRegulationEnabled`)
	tag := make([]byte, timing.MaxAhead/4)
	for i, exception := range []string{"", "", "", internalError} {
		s.do("a timeAdvanceRequest @%d", i)
		s.call("a", &fedpb.CallRequest{Call: &fedpb.CallRequest_SendInteractionWithTime{SendInteractionWithTime: &fedpb.Send{
			Subject: fedpb.NewHandle(s.symbols["Signal"]), Tag: tag, Time: wide(uint64(i + 1))}}}, exception)
	}
	s.do("d queryLogicalTime = time @0")
}
