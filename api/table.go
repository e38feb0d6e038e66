package api

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/simnode/simnode/scenario"
)

// pathTables is followed by the SHA-256 of a large table; see scenario.LargeTable.
const pathTables = "/tables/"

func isTable(path string) bool { return strings.HasPrefix(path, pathTables) }

// table answers GET with whether the table is stored, and stores it for PUT.
func (s *Server) table(w http.ResponseWriter, r *http.Request) {
	keeper := s.config.Cluster
	hash, has := r.PathValue("hash"), true
	ctx, cancel := s.streaming(r.Context())
	defer cancel()
	var err error
	switch {
	case keeper == nil:
		err = Errorf(Conflict, "this server does not store tables")
	case !scenario.IsTableHash(hash):
		err = Errorf(Invalid, "%q is not a SHA-256 in lower-case hexadecimal", clip(hash))
	case r.Method != http.MethodPut:
		has, err = keeper.HasTable(ctx, hash)
	case r.ContentLength <= 0 || r.ContentLength > scenario.MaxLargeTable:
		err = Errorf(Invalid, "a table needs a Content-Length from 1 to %d", int64(scenario.MaxLargeTable))
	default:
		body := &steadyBody{ctx, r.Body, http.NewResponseController(w), s.limits.Body}
		if err = keeper.PutTable(ctx, hash, r.ContentLength, body); err == nil {
			s.log.Info("table stored", "caller", Caller(ctx), "from", r.RemoteAddr, "table", hash, "bytes", r.ContentLength)
		}
	}
	s.answer(ctx, w, "Table", tableAnswer{has}, err)
}

type tableAnswer struct {
	Stored bool `json:"stored"`
}

// steadyBody gives each read its own deadline, so that a body may take long but must not stall.
type steadyBody struct {
	ctx     context.Context
	body    io.Reader
	control *http.ResponseController
	limit   time.Duration
}

func (b *steadyBody) Read(p []byte) (int, error) {
	if err := b.ctx.Err(); err != nil {
		return 0, err
	}
	_ = b.control.SetReadDeadline(time.Now().Add(b.limit))
	return b.body.Read(p)
}

// PutTable stores a large table of size bytes in the cluster's archive, unless it is there. write
// is called once for each attempt. A bundle that names the table can be submitted afterwards.
func (c *Client) PutTable(ctx context.Context, hash string, size int64, write func(io.Writer) error) error {
	return c.each(ctx, writes, func(node *endpoint) error {
		url := node.url + pathTables + hash
		soon, cancel := context.WithTimeout(ctx, 4*c.options.Call)
		defer cancel()
		_, text, err := c.fetch(soon, http.MethodGet, url, nil)
		var answer tableAnswer
		if err != nil || (json.Unmarshal(text, &answer) == nil && answer.Stored) {
			return err
		}
		return c.sendTable(ctx, url, size, write)
	})
}

func (c *Client) sendTable(ctx context.Context, url string, size int64, write func(io.Writer) error) error {
	// The timeout allows for a link and an archive that take 1 MiB a second.
	ctx, cancel := context.WithTimeout(ctx, 20*c.options.Call+time.Duration(size>>20)*time.Second)
	defer cancel()
	r, w := io.Pipe()
	written := make(chan error, 1)
	go func() {
		err := write(w)
		w.CloseWithError(err)
		written <- err
	}()
	_, _, err := c.fetch(ctx, http.MethodPut, url, sizedBody{r, size})
	r.Close()
	if own := <-written; own != nil && !errors.Is(own, io.ErrClosedPipe) {
		return final{own}
	}
	return err
}

// sizedBody is the body of a request that is not in memory.
type sizedBody struct {
	io.Reader
	size int64
}
