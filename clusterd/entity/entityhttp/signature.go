package entityhttp

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"reflect"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp/internal/apijson"
)

const (
	maxBodyBytes = 1 << 20
	jsonType     = "application/json"
)

// signature reads the requests of a route, and writes its results.
type signature struct {
	pattern
	body       apijson.Type       // of entity.None unless the method has a body
	parameters apijson.Parameters // of entity.None if it has
	result     apijson.Type
	status     int
}

func newSignature[Req, Res any](schemas *apijson.Schemas, p pattern, status int) (signature, error) {
	request, requestErr := apijson.For(reflect.TypeFor[Req]())
	result, resultErr := apijson.For(reflect.TypeFor[Res]())
	none, noneErr := apijson.For(reflect.TypeFor[entity.None]())
	if err := errors.Join(requestErr, resultErr, noneErr); err != nil {
		return signature{}, err
	}
	if p.hasBody() {
		return signature{p, request, schemas.Parameters(none), result, status}, nil
	}
	return signature{p, none, schemas.Parameters(request), result, status}, nil
}

// read decodes a request into the value that req points to. It decodes both the URL and the body, so
// that a field in the wrong one is reported.
func (s signature) read(w http.ResponseWriter, r *http.Request, req any) error {
	fromURL, fromBody := req, any(&entity.None{})
	if s.hasBody() {
		fromURL, fromBody = fromBody, fromURL
	}
	if err := s.parameters.Decode(r.URL.RawQuery, fromURL); err != nil {
		return invalidRequest(err)
	}
	body, err := readBody(w, r)
	if err != nil {
		return err
	}
	if err := s.body.Decode(body, fromBody); err != nil {
		return invalidRequest(err)
	}
	return nil
}

func readBody(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	switch encoding := r.Header.Get("Content-Encoding"); {
	case r.Body == nil:
		return nil, nil
	case encoding != "" && encoding != "identity":
		return nil, newProblem(http.StatusBadRequest, "invalid_request", "the body must not have a Content-Encoding")
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxBodyBytes))
	if tooLarge, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return nil, newProblem(http.StatusRequestEntityTooLarge, "too_large", fmt.Sprintf("the body has more than %d bytes", tooLarge.Limit))
	}
	if err != nil {
		return nil, newProblem(http.StatusBadRequest, "invalid_request", "the body is incomplete")
	}
	return body, nil
}

func (s signature) hasResult() bool {
	return s.status != http.StatusNoContent && s.status != http.StatusResetContent
}

func (s signature) write(w http.ResponseWriter, result any) error {
	if !s.hasResult() {
		w.WriteHeader(s.status)
		return nil
	}
	body, err := s.result.Encode(result)
	if err != nil {
		return fmt.Errorf("encode the result: %w", err)
	}
	respond(w, s.status, jsonType, body)
	return nil
}
