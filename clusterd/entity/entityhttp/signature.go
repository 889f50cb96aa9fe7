package entityhttp

import (
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp/internal/apijson"
)

const (
	maxBodyBytes = 1 << 20
	jsonType     = "application/json"
	// tokenParameter is meant for Identify (RFC 6750, section 2.3).
	tokenParameter = "access_token"
)

// signature reads the requests of a route, and writes its results.
type signature struct {
	pattern
	body       apijson.Type       // of entity.None unless the method has a body
	parameters apijson.Parameters // of entity.None if it has
	path       apijson.PathFields
	result     apijson.Type
	status     int
	joins      bool // the route reads any number of entities
}

// valueTypes are the types of a route's request and result. Routes are not generic, because their code would
// be compiled again for each pair of types.
type valueTypes struct{ request, result reflect.Type }

func typesOf[Req, Res any]() valueTypes {
	return valueTypes{reflect.TypeFor[Req](), reflect.TypeFor[Res]()}
}

// newRequest returns a pointer to a zero request.
func (t valueTypes) newRequest() any { return reflect.New(t.request).Interface() }

func newSignature(h *handler, p pattern, types valueTypes, status int) (signature, error) {
	request, requestErr := apijson.For(types.request)
	result, resultErr := apijson.For(types.result)
	none, noneErr := apijson.For(reflect.TypeFor[entity.None]())
	if err := errors.Join(requestErr, resultErr, noneErr); err != nil {
		return signature{}, err
	}
	if h.ignoreUnknown {
		request = request.Ignoring(func(string) bool { return true })
		none = none.Ignoring(func(name string) bool { return !request.HasField(name) })
	}
	body, inURL := none, request
	if p.hasBody() {
		body, inURL = request, none
	}
	path, err := h.pathFieldsOf(p, request)
	return signature{pattern: p, body: body, parameters: h.document.schemas.Parameters(inURL), path: path, result: result, status: status}, err
}

// pathFieldsOf returns the fields of a request that the wildcards of p fill.
func (h *handler) pathFieldsOf(p pattern, request apijson.Type) (apijson.PathFields, error) {
	fields := apijson.NewPathFields(request, slices.DeleteFunc(slices.Clone(p.wildcards), func(name string) bool { return name == "id" }))
	if !h.pathFields && len(fields.List) > 0 {
		return fields, fmt.Errorf("the wildcard {%s} has the name of a field: set Config.PathFields to fill that field, or rename the wildcard", fields.List[0].Wildcard)
	}
	return fields, fields.Check()
}

// read decodes a request into the value that req points to. It decodes both the URL and the body, so
// that a field in the wrong one is reported.
func (s signature) read(w http.ResponseWriter, r *http.Request, req any) error {
	fromURL, fromBody := req, any(&entity.None{})
	if s.hasBody() {
		fromURL, fromBody = fromBody, fromURL
	}
	body, err := readBody(w, r)
	if err != nil {
		return err
	}
	if err := accountOf(r.Context()).reserveRequest(r.Context(), s.parameters.Cost(r.URL.RawQuery)+s.body.Cost(body)); err != nil {
		return err
	}
	query, invalid := s.query(r)
	if invalid != nil {
		return invalidRequest(invalid)
	}
	if err := s.parameters.Decode(query, fromURL); err != nil {
		return invalidRequest(err)
	}
	if s.hasBody() {
		body, invalid = s.path.FillBody(r.PathValue, body)
		if invalid != nil {
			return invalidRequest(invalid)
		}
	}
	if err := s.body.Decode(body, fromBody); err != nil {
		return invalidRequest(err)
	}
	return nil
}

// query returns the query string as the request's type expects it.
func (s signature) query(r *http.Request) (string, *apijson.Error) {
	query := s.parameters.Ignore(r.URL.RawQuery, tokenParameter)
	if s.method == http.MethodGet {
		query = s.parameters.Ignore(query, cursorParameter)
	}
	if s.hasBody() {
		return query, nil
	}
	return s.path.FillQuery(r.PathValue, query)
}

func readBody(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	switch encoding := r.Header.Get("Content-Encoding"); {
	case r.Body == nil:
		return nil, nil
	case encoding != "" && encoding != "identity":
		return nil, newProblem(http.StatusBadRequest, "invalid_request", "the body must not have a Content-Encoding")
	}
	body, err := accountOf(r.Context()).readBody(w, r, http.MaxBytesReader(w, r.Body, maxBodyBytes))
	if tooLarge, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return nil, newProblem(http.StatusRequestEntityTooLarge, "too_large", fmt.Sprintf("the body has more than %d bytes", tooLarge.Limit))
	}
	if err != nil && !errors.Is(err, errNoMemory) {
		return nil, newProblem(http.StatusBadRequest, "invalid_request", "the body is incomplete")
	}
	return body, err
}

func (s signature) hasResult() bool {
	return s.status != http.StatusNoContent && s.status != http.StatusResetContent
}

func (s signature) write(w http.ResponseWriter, r *http.Request, result any) error {
	if !s.hasResult() {
		w.WriteHeader(s.status)
		return nil
	}
	body, err := s.result.Encode(result)
	if err != nil {
		return fmt.Errorf("encode the result: %w", err)
	}
	if err := accountOf(r.Context()).reserveResponse(w, r, body); err != nil {
		return err
	}
	respond(w, s.status, jsonType, body)
	return nil
}
