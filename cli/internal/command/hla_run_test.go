package command

import (
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpro"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/summary"
)

// shipyard is a federate of the scenario exercise. It launches ships, and notes the detections.
type shipyard struct {
	t              *testing.T
	ctx            context.Context
	client         *fedpro.Client
	ship, position *fedpb.Handle
	// rows holds the number and the time of each detection, and updates counts the positions.
	rows    []string
	updates int
}

func (y *shipyard) call(call fedpb.Call) *fedpb.Handle {
	y.t.Helper()
	r, err := y.client.Call(y.ctx, &fedpb.CallRequest{Call: call})
	if err != nil {
		y.t.Fatal(err)
	}
	return r.Handle
}

// request makes a call, and takes callbacks up to one with a name.
func (y *shipyard) request(call fedpb.Call, answer string) {
	y.t.Helper()
	for y.call(call); ; {
		switch c, err := y.client.Next(y.ctx); {
		case err != nil:
			y.t.Fatal(err)
		case c.Name() == answer:
			return
		case c.GetReflectAttributeValuesWithTime() != nil:
			y.updates++
		case c.GetReceiveInteractionWithTime() != nil:
			values := c.GetReceiveInteractionWithTime().Values.Values
			y.rows = append(y.rows, fmt.Sprint(binary.BigEndian.Uint64(values[0].Value), binary.BigEndian.Uint64(values[1].Value)))
		}
	}
}

func (y *shipyard) join() {
	y.call(&fedpb.CallRequest_Connect{Connect: &fedpb.Connect{}})
	y.call(&fedpb.CallRequest_JoinFederationExecution{JoinFederationExecution: &fedpb.Join{Type: "shipyard", Federation: "simnode"}})
	y.request(&fedpb.CallRequest_EnableTimeRegulation{EnableTimeRegulation: &fedpb.Timed{Time: fedpb.NewUint64(1)}}, "timeRegulationEnabled")
	y.request(&fedpb.CallRequest_EnableTimeConstrained{EnableTimeConstrained: &fedpb.Empty{}}, "timeConstrainedEnabled")
	y.ship = y.call(&fedpb.CallRequest_GetObjectClassHandle{GetObjectClassHandle: &fedpb.Name{Name: "SimnodeEntity.ship"}})
	y.position = y.call(&fedpb.CallRequest_GetAttributeHandle{GetAttributeHandle: &fedpb.Named{Subject: y.ship, Name: "Position"}})
	positions := fedpb.NewHandleSet(y.position.ID())
	y.call(&fedpb.CallRequest_PublishObjectClassAttributes{PublishObjectClassAttributes: &fedpb.Members{Subject: y.ship, Members: positions}})
	frigate := y.call(&fedpb.CallRequest_GetObjectClassHandle{GetObjectClassHandle: &fedpb.Name{Name: "SimnodeEntity.frigate"}})
	y.call(&fedpb.CallRequest_SubscribeObjectClassAttributes{SubscribeObjectClassAttributes: &fedpb.Subscribe{Subject: frigate, Members: positions}})
	table := y.call(&fedpb.CallRequest_GetInteractionClassHandle{GetInteractionClassHandle: &fedpb.Name{Name: "SimnodeRow.detections"}})
	y.call(&fedpb.CallRequest_SubscribeInteractionClass{SubscribeInteractionClass: &fedpb.Subject{Subject: table}})
}

// launch adds a ship at a time, and advances there.
func (y *shipyard) launch(second uint64) {
	var place []byte
	for _, x := range []float64{-122 - float64(second)/50, 36.6, 0} {
		place = binary.BigEndian.AppendUint64(place, math.Float64bits(x))
	}
	at := fedpb.NewUint64(second)
	ship := y.call(&fedpb.CallRequest_RegisterObjectInstance{RegisterObjectInstance: &fedpb.Named{Subject: y.ship}})
	y.call(&fedpb.CallRequest_UpdateAttributeValuesWithTime{UpdateAttributeValuesWithTime: &fedpb.Send{
		Subject: ship, Values: &fedpb.ValueMap{Values: []*fedpb.Value{{Handle: y.position, Value: place}}}, Time: at}})
	y.request(&fedpb.CallRequest_TimeAdvanceRequest{TimeAdvanceRequest: &fedpb.Timed{Time: at}}, "timeAdvanceGrant")
}

func TestFederationOutlivesANodeAndHasTheDigestOfItsReplay(t *testing.T) {
	tier.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	r := startOnNodes(t, dir, "run", "exercise", "--end", "20 s", "--out", "o", "--nodes", "3", "--checkpoint-every-sim", "4s",
		"--hla=127.0.0.1:0,time=integer,tick=1s,settle=1h,linger=1h")
	r.said("the run is waiting", 1)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	client, err := fedpro.Dial(ctx, regexp.MustCompile(`listening on (\S+)`).FindStringSubmatch(read2(t, r.says))[1], nil)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	y := &shipyard{t: t, ctx: ctx, client: client}
	y.join()
	for i := range uint64(20) {
		y.launch(i + 1)
		if i == 10 {
			r.kill("node-2")
		}
	}
	client.Close()
	r.ends(Done)
	r.said("node-2 was killed", 1)

	out := filepath.Join(dir, "o")
	var want []string
	for i, row := range readTable(t, filepath.Join(out, "detections.csv")) {
		want = append(want, fmt.Sprint(i, " ", row["time_ns"]))
	}
	if len(want) < 18 || !slices.Equal(y.rows, want) || y.updates != 20 {
		t.Errorf("the federate has %d positions and the rows\n%q, and the table\n%q", y.updates, y.rows, want)
	}
	live := summaryOf(t, read(t, filepath.Join(out, summary.File))).Digest
	if replay := digestOfRun(t, "exercise", "--end", "20 s", "--regions", "1", "--inputs", out); live != replay {
		t.Errorf("the federation has the digest %s, and its replay %s", live, replay)
	}
}
