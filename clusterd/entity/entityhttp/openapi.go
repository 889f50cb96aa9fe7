package entityhttp

import (
	"encoding/json"
	"net/http"
	"net/url"
	"strings"

	"github.com/google/jsonschema-go/jsonschema"
)

// OpenAPI returns a route for GET that describes the handler's other routes in OpenAPI 3.1. It is public:
// Config.Identify is not called. A type with its own JSON marshaler has an unconstrained schema.
//
// An operation's ID comes from its pattern: "GET /tickets/{id}/events" is "getTicketsByIdEvents". Events
// that no [entity.Kind.Allow] lists are omitted, provided that this process hosts their kind.
//
// The names of the requests' schemas end in "Input", and time.Time has a schema despite its marshaler. The
// schema of an [Events] route describes one message, and a [Query] route has only the schema of its result.
// The schema "Problem" lists the standard codes and those of the declared errors in Config.Status. If that
// uses 202, any successful response may also be a Problem. With Config.WriteError, the bodies of errors are
// unconstrained, and with Config.IgnoreUnknownFields, requests allow additional properties.
//
// The document does not describe authentication. Under http.StripPrefix, it names the prefix as its server.
// Of routes whose patterns differ only in the host, in {$} or in "...", it describes the last one.
func OpenAPI(pattern string) Route { return Route{pattern, readMethods, bindOpenAPI} }

func bindOpenAPI(h *handler, _ pattern) (endpoint, error) {
	return func(w http.ResponseWriter, r *http.Request) error {
		root := h.document.root
		if prefix := strippedPrefix(r); prefix != "" {
			root.Servers = []server{{prefix}}
		}
		body, err := json.MarshalIndent(root, "", "  ")
		if err == nil {
			respond(w, http.StatusOK, jsonType, body)
		}
		return err
	}, nil
}

// strippedPrefix returns what http.StripPrefix has removed from the request's path.
func strippedPrefix(r *http.Request) string {
	if original, err := url.ParseRequestURI(r.RequestURI); err == nil {
		if prefix, ok := strings.CutSuffix(original.EscapedPath(), r.URL.EscapedPath()); ok {
			return prefix
		}
	}
	return ""
}

// The objects of OpenAPI 3.1, with the fields that this package uses.
type (
	openAPI struct {
		OpenAPI    string                           `json:"openapi"`
		Info       info                             `json:"info"`
		Servers    []server                         `json:"servers,omitempty"`
		Paths      map[string]map[string]*operation `json:"paths"`
		Components components                       `json:"components"`
	}
	info struct {
		Title   string `json:"title"`
		Version string `json:"version"`
	}
	server struct {
		URL string `json:"url"`
	}
	components struct {
		Schemas map[string]*jsonschema.Schema `json:"schemas"`
	}
	operation struct {
		ID          string              `json:"operationId"`
		Description string              `json:"description,omitempty"`
		Parameters  []parameter         `json:"parameters,omitempty"`
		RequestBody *requestBody        `json:"requestBody,omitempty"`
		Responses   map[string]response `json:"responses"`
	}
	parameter struct {
		Name        string             `json:"name"`
		In          string             `json:"in"`
		Description string             `json:"description,omitempty"`
		Required    bool               `json:"required,omitempty"`
		Schema      *jsonschema.Schema `json:"schema,omitempty"`
		Content     content            `json:"content,omitempty"`
	}
	requestBody struct {
		Required bool    `json:"required"`
		Content  content `json:"content"`
	}
	response struct {
		Description string  `json:"description"`
		Content     content `json:"content,omitempty"`
	}
	content   map[string]mediaType
	mediaType struct {
		Schema *jsonschema.Schema `json:"schema,omitempty"`
	}
)
