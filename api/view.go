package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/web"
)

// The paths of the live view: its page, which holds no data and needs no credentials, and the calls
// of a job's view.Viewer.

const (
	pathPage   = "/"
	pathAssets = "/assets/"
	// pathManual is served only with Config.Editor.
	pathManual = pathAssets + "manual"
	// pathEdit is served only with Config.Editor. Its calls need role Operate.
	pathEdit = "/edit/"
	// viewPattern is below pathJobs, so its calls need role Read, except for the control call,
	// which needs Operate.
	viewPattern = pathJobs + "{job}/view/{call}"
	// maxViewResponse is the maximum number of bytes that a client reads of a response.
	maxViewResponse = 256 << 20
)

// isViewControl reports whether path is the view's control call, the only one that steers.
func isViewControl(path string) bool { return isJobCall(path, "/view/"+view.ControlCall) }

func (s *Server) viewRoutes(mux *http.ServeMux) {
	files := http.FileServerFS(web.Files())
	page := func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", "default-src 'self'; img-src 'self' data: blob:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Cache-Control", "no-cache")
		files.ServeHTTP(w, r)
	}
	mux.HandleFunc("GET "+pathPage+"{$}", page)
	mux.HandleFunc("GET "+pathAssets+"{name}", page)
	mux.HandleFunc(viewPattern, s.view)
	if editor := s.config.Editor; editor != nil {
		mux.Handle("GET "+pathManual+"/", http.StripPrefix(pathManual, editor.Manual))
		s.rules[pathEdit] = Operate
		mux.HandleFunc(pathEdit+"{call}", s.view)
	}
}

func viewMethod(call string) string {
	switch call {
	case view.ControlCall, "save", "keep", "dismiss", "run":
		return http.MethodPost
	}
	return http.MethodGet
}

func (s *Server) view(w http.ResponseWriter, r *http.Request) {
	c := view.Call{Name: r.PathValue("call"), Query: r.URL.RawQuery}
	if method := viewMethod(c.Name); r.Method != method {
		w.Header().Set("Allow", method)
		plain(w, http.StatusMethodNotAllowed, "this call requires the method "+method)
		return
	}
	var err error
	if c.Body, err = io.ReadAll(r.Body); err != nil {
		plain(w, http.StatusBadRequest, "cannot read the request: "+err.Error())
		return
	}
	ctx, cancel := calls{s}.streaming(r.Context())
	defer cancel()
	var data []byte
	if c.Name == view.ControlCall {
		err = s.checkMaySteer(ctx, r.PathValue("job"))
	}
	if err == nil {
		data, err = s.config.Backend.View(ctx, r.PathValue("job"), c)
	}
	if c.Name == view.ControlCall {
		var command view.Command
		_ = json.Unmarshal(c.Body, &command) // err says so if it is not a command
		s.logChange(ctx, "View", err, "job", clip(r.PathValue("job")), "action", clip(command.Action))
	}
	if err != nil {
		s.plainError(ctx, w, "view "+clip(c.Name), ViewError(err))
		return
	}
	h := w.Header()
	if h.Set("Content-Type", "application/json"); c.Name == view.FrameCall {
		h.Set("Content-Type", "application/octet-stream")
	}
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Control", "no-store")
	_, _ = w.Write(data) // a client that was disconnected will retry
}

// ViewError turns a *view.Error into an *Error, and leaves other errors as they are.
func ViewError(err error) error {
	e, ok := errors.AsType[*view.Error](err)
	if !ok {
		return err
	}
	kinds := map[view.Fault]Kind{view.Invalid: Invalid, view.NotFound: NotFound, view.Refused: Conflict, view.Early: Unavailable}
	return &Error{kinds[e.Fault], e.Text}
}

// View sends a call to a job's view and returns the response's body. ClientOptions.Call does not
// time the call out, since a replay may take long; only ctx does.
func (c *Client) View(ctx context.Context, job string, call view.Call) (data []byte, _ error) {
	why := reads
	if call.Name == view.ControlCall {
		why = writes
	}
	err := c.each(ctx, why, func(node *endpoint) (err error) {
		address := node.url + pathJobs + url.PathEscape(job) + "/view/" + url.PathEscape(call.Name) + "?" + call.Query
		_, data, err = c.fetch(ctx, viewMethod(call.Name), address, bytes.NewReader(call.Body))
		if why == writes && err != nil && !isDialError(err) {
			return final{c.convertError(ctx, node, err)} // a step must not be taken twice
		}
		return err
	})
	return data, err
}

// fetch sends a plain HTTP request. It returns an *Error for any status but 200.
func (c *Client) fetch(ctx context.Context, method, address string, body io.Reader) (status int, _ []byte, _ error) {
	request, err := http.NewRequestWithContext(ctx, method, address, body)
	if err != nil {
		return 0, nil, err
	}
	if sized, ok := body.(sizedBody); ok {
		request.ContentLength = sized.size
	}
	bearerToken(c.options.Token).add(request.Header)
	response, err := c.http.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	data, err := io.ReadAll(io.LimitReader(response.Body, maxViewResponse))
	if err != nil || response.StatusCode == http.StatusOK {
		return response.StatusCode, data, err
	}
	e := &Error{Text: strings.TrimSpace(string(data[:min(len(data), 4<<10)]))}
	// Server.refuse answers some requests in Connect's JSON format.
	var refusal struct{ Message string }
	if json.Unmarshal(data, &refusal) == nil && refusal.Message != "" {
		e.Text = refusal.Message
	}
	for kind := Invalid; kind <= Forbidden; kind++ {
		if httpStatus(kind) == response.StatusCode {
			e.Kind = kind
		}
	}
	return response.StatusCode, nil, e
}

// Control sends a command to a job's view.
func (c *Client) Control(ctx context.Context, job string, command view.Command) (*view.State, error) {
	body, err := json.Marshal(command)
	if err != nil {
		return nil, err
	}
	return ViewAnswer[view.State](c.View(ctx, job, view.Call{Name: view.ControlCall, Body: body}))
}

// ViewAnswer decodes the JSON data that Client.View has returned, or passes on its error.
func ViewAnswer[A any](data []byte, err error) (*A, error) {
	if err != nil {
		return nil, err
	}
	answer := new(A)
	return answer, json.Unmarshal(data, answer)
}
