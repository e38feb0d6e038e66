package report

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"html"
	"io"
	"slices"
	"strings"
)

// allowedElements are those that a picture may contain: they draw or describe, and none runs a
// script or loads a resource.
const allowedElements = `svg g defs symbol use path rect circle ellipse line polyline polygon text tspan
	textPath title desc style clipPath mask pattern marker linearGradient radialGradient stop image
	filter feGaussianBlur feOffset feBlend feColorMatrix feMerge feMergeNode feFlood feComposite`

// inline rewrites an SVG picture so that it can be embedded in the page. It drops comments,
// declarations and namespaces, escapes all text, and fails on anything but drawing.
func inline(svg []byte) (string, error) {
	d := xml.NewDecoder(bytes.NewReader(svg))
	in := &inliner{allowed: strings.Fields(allowedElements)}
	for {
		t, err := d.RawToken()
		if errors.Is(err, io.EOF) {
			return in.end()
		}
		if err != nil {
			return "", fmt.Errorf("it is not well-formed: %w", err)
		}
		if err := in.token(t); err != nil {
			return "", err
		}
	}
}

type inliner struct {
	out     strings.Builder
	allowed []string
	stack   []string
	done    bool
}

func (in *inliner) end() (string, error) {
	switch {
	case len(in.stack) > 0:
		return "", fmt.Errorf("element %s is not closed", in.stack[len(in.stack)-1])
	case !in.done:
		return "", errors.New("it contains no svg element")
	}
	return in.out.String(), nil
}

func (in *inliner) token(t xml.Token) error {
	switch t := t.(type) {
	case xml.StartElement:
		return in.start(t)
	case xml.EndElement:
		name := qualified(t.Name)
		if len(in.stack) == 0 || in.stack[len(in.stack)-1] != name {
			return fmt.Errorf("element %s is closed but not open", name)
		}
		in.stack = in.stack[:len(in.stack)-1]
		in.done = len(in.stack) == 0
		in.out.WriteString("</" + name + ">")
	case xml.CharData:
		if len(in.stack) > 0 {
			return in.text(string(t))
		}
	}
	return nil
}

func (in *inliner) text(s string) error {
	if in.stack[len(in.stack)-1] == "style" && loadsResource(s) {
		return errors.New("its style refers to something outside the picture")
	}
	in.out.WriteString(html.EscapeString(s))
	return nil
}

func (in *inliner) start(e xml.StartElement) error {
	name := qualified(e.Name)
	switch {
	case in.done:
		return errors.New("it contains more than one svg element")
	case len(in.stack) == 0 && name != "svg":
		return fmt.Errorf("it begins with %s and not with svg", name)
	case !slices.Contains(in.allowed, name):
		return fmt.Errorf("it contains the element %s, which is not a drawing element", name)
	}
	in.out.WriteString("<" + name)
	for _, a := range e.Attr {
		if a.Name.Space == "xmlns" || a.Name.Local == "xmlns" {
			continue
		}
		if reason := checkAttr(a); reason != "" {
			return fmt.Errorf("element %s: attribute %s %s", name, qualified(a.Name), reason)
		}
		in.out.WriteString(" " + qualified(a.Name) + `="` + html.EscapeString(a.Value) + `"`)
	}
	in.out.WriteString(">")
	in.stack = append(in.stack, name)
	return nil
}

// checkAttr returns the reason why an attribute is not allowed in the page, or "".
func checkAttr(a xml.Attr) string {
	local := strings.ToLower(a.Name.Local)
	switch {
	case strings.HasPrefix(local, "on"):
		return "runs a script"
	case local == "href" || local == "src":
		if !strings.HasPrefix(a.Value, "#") && !strings.HasPrefix(a.Value, "data:image/png;base64,") && !strings.HasPrefix(a.Value, "data:image/jpeg;base64,") {
			return "refers to something outside the picture"
		}
	case loadsResource(a.Value):
		return "refers to something outside the picture"
	}
	return ""
}

// loadsResource reports whether a style could load a resource, through an import or a url other
// than url(#id). CSS escapes could hide either, so they count too.
func loadsResource(style string) bool {
	s := strings.ToLower(style)
	if strings.ContainsAny(s, `\`) || strings.Contains(s, "@import") || strings.Contains(s, "image-set") {
		return true
	}
	return slices.ContainsFunc(strings.Split(s, "url(")[1:], func(target string) bool {
		return !strings.HasPrefix(strings.TrimLeft(target, ` "'`), "#")
	})
}

func qualified(n xml.Name) string {
	if n.Space == "" {
		return n.Local
	}
	return n.Space + ":" + n.Local
}
