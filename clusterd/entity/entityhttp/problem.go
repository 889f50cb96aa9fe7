package entityhttp

import (
	"encoding/json"
	"net/http"

	"github.com/pando-go/pando/clusterd/entity/entityhttp/internal/apijson"
)

const problemType = "application/problem+json"

// standardCodes are the codes of all problems other than declared errors.
var standardCodes = []string{
	"cross_origin", "internal", "invalid_id", "invalid_key", "invalid_request", "key_reused", "no_route", "rejected",
	"too_large", "too_many_streams", "unauthenticated", "unavailable", "unknown_outcome",
}

// problem is an error as a client sees it (RFC 9457). Its type is the default, "about:blank", whose
// title is the name of the status.
type problem struct {
	Title     string `json:"title"`
	Status    int    `json:"status"`
	Code      string `json:"code"`
	Detail    string `json:"detail,omitempty"`
	Pointer   string `json:"pointer,omitempty"`
	Parameter string `json:"parameter,omitempty"`
}

func newProblem(status int, code, detail string) *problem {
	return &problem{Title: http.StatusText(status), Status: status, Code: code, Detail: detail}
}

func invalidRequest(err *apijson.Error) *problem {
	p := newProblem(http.StatusBadRequest, "invalid_request", err.Error())
	switch {
	case len(err.Path) == 0:
	case err.InURL:
		p.Parameter = err.Path[0]
	default:
		p.Pointer = err.Pointer()
	}
	return p
}

func (p *problem) Error() string { return p.Detail }

func (p *problem) isTemporary() bool {
	return p.Status == http.StatusTooManyRequests || p.Status >= http.StatusInternalServerError
}

func (p *problem) encode() []byte {
	data, _ := json.Marshal(p) // strings and numbers cannot fail
	return data
}

func (p *problem) setHeaders(header http.Header) {
	switch {
	case p.Status == http.StatusServiceUnavailable:
		header.Set("Retry-After", "1")
	case p.Status == http.StatusUnauthorized && header.Get("WWW-Authenticate") == "":
		header.Set("WWW-Authenticate", "Bearer")
	}
}
