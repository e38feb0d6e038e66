package api

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"

	"connectrpc.com/connect"

	pb "github.com/simnode/simnode/api/simnodev1"
)

// A node of an earlier release ignores the field remove.
//
//simnode:race
func TestPlainDrainIsNotTakenForARemoval(t *testing.T) {
	old := httptest.NewUnstartedServer(connect.NewUnaryHandler("/simnode.v1.Cluster/Drain",
		func(context.Context, *connect.Request[pb.DrainRequest]) (*connect.Response[pb.DrainResponse], error) {
			return connect.NewResponse(&pb.DrainResponse{State: Gone}), nil
		}))
	old.Config.Protocols = new(http.Protocols)
	old.Config.Protocols.SetHTTP1(true)
	old.Config.Protocols.SetUnencryptedHTTP2(true)
	old.Start()
	defer old.Close()
	c, err := NewClient(ClientOptions{Address: old.Listener.Addr().String()})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := c.Drain(t.Context(), "a", func(string) {}); err != nil {
		t.Error(err)
	}
	mustSay(t, c.Remove(t.Context(), "a", func(string) {}), "does not support removing nodes", "rejoins")
}
