package server

import (
	"context"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/view"
)

// View implements api.Backend.
func (b backend) View(context.Context, string, view.Call) ([]byte, error) {
	return nil, api.Errorf(api.NotFound, "this node serves no view")
}
