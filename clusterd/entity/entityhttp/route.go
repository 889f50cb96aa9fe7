package entityhttp

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
)

// Route is one route of [Config.Handler]. It may be used in several handlers.
type Route struct {
	pattern string
	methods []string // those that the pattern may have
	// bind adds the route to the handler's document, and returns its endpoint.
	bind func(*handler, pattern) (endpoint, error)
}

var (
	readMethods  = []string{http.MethodGet}
	writeMethods = []string{http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}
)

// pattern is a route's method, and its path in the syntax of OpenAPI.
type pattern struct {
	text         string // as it was given
	method, path string
	wildcards    []string
}

func parsePattern(text string, methods []string) (pattern, error) {
	if methods == nil {
		return pattern{}, errors.New("the zero Route is not valid")
	}
	before, path, _ := strings.Cut(text, "/")
	words := strings.Fields(before)
	if len(words) == 0 || !slices.Contains(methods, words[0]) {
		return pattern{}, fmt.Errorf("the pattern must begin with %s", strings.Join(methods, " or "))
	}
	p := pattern{text: text, method: words[0], path: "/" + strings.NewReplacer("{$}", "", "...}", "}").Replace(path)}
	for segment := range strings.SplitSeq(p.path, "/") {
		if strings.HasPrefix(segment, "{") {
			p.wildcards = append(p.wildcards, strings.Trim(segment, "{}"))
		}
	}
	return p, nil
}

func (p pattern) hasBody() bool { return p.method != http.MethodGet && p.method != http.MethodDelete }

// shape returns the path without the names of its wildcards.
func (p pattern) shape() string {
	path := p.path
	for _, name := range p.wildcards {
		path = strings.Replace(path, "{"+name+"}", "{}", 1)
	}
	return path
}
