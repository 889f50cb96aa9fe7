package entityhttp

import (
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/pando-go/pando/clusterd/entity/entityhttp/internal/apijson"
)

// document collects the routes of a handler into an OpenAPI document. It does not change once the
// handler has been built.
type document struct {
	root     openAPI
	schemas  *apijson.Schemas
	failures map[string]response // those of every route
	patterns map[string]pattern  // the first one of each shape
}

func newDocument(title string, statuses map[error]int) *document {
	schemas := apijson.NewSchemas()
	problemJSON, _ := apijson.For(reflect.TypeFor[problem]()) // the type is supported
	details := content{problemType: {Schema: schemas.Result(problemJSON)}}
	failures := map[string]response{
		"4XX": {"The request was invalid or was rejected.", details},
		"503": {"The service is unavailable. Nothing was changed.", details},
		"504": {"The outcome is unknown. Repeat a write only with the same Idempotency-Key.", details},
		"5XX": {"The server has failed.", details},
	}
	if slices.Contains(slices.Collect(maps.Values(statuses)), http.StatusAccepted) {
		failures["202"] = response{"The work has not finished yet.", details}
	}
	root := openAPI{OpenAPI: "3.1.0", Info: info{title, "1"}, Paths: map[string]map[string]*operation{}, Components: components{schemas.Definitions}}
	return &document{root, schemas, failures, map[string]pattern{}}
}

func (d *document) addCall(s signature) {
	success := content{}
	if s.hasResult() {
		success[jsonType] = mediaType{Schema: d.schemas.Result(s.result)}
	}
	op := d.add(s, success)
	op.Parameters = append(op.Parameters, parameter{
		Name: keyHeader, In: "header", Schema: shortText(""),
		Description: "A repeated request with the same key returns the first one's outcome, and has no further effect. " +
			"A different request with that key fails with the code `key_reused`.",
	})
	if !s.body.IsEmpty() {
		op.RequestBody = &requestBody{true, content{jsonType: {Schema: d.schemas.Request(s.body)}}}
	}
}

func (d *document) addQuery(s signature) {
	result := d.schemas.Result(s.result)
	op := d.add(s, content{jsonType: {Schema: result}, streamType: {Schema: streamEvent(result)}})
	op.Description = "With `Accept: text/event-stream`, streams the result whenever it changes."
}

func (d *document) addEvents(s signature, types map[string]apijson.Type) {
	messages := &jsonschema.Schema{}
	for _, name := range slices.Sorted(maps.Keys(types)) {
		messages.OneOf = append(messages.OneOf, &jsonschema.Schema{
			Type:     "object",
			Required: []string{"name", "time", "value"},
			Properties: map[string]*jsonschema.Schema{
				"name":  {Const: new(any(name))},
				"time":  {Type: "string", Format: "date-time"},
				"value": d.schemas.Result(types[name]),
			},
		})
	}
	op := d.add(s, content{streamType: {Schema: streamEvent(messages)}})
	op.Description = "Streams the entity's events. After an event named `gap`, it continues with the oldest retained one."
	op.Parameters = append(op.Parameters, parameter{
		Name: cursorHeader, In: "header", Schema: &jsonschema.Schema{Type: "string"},
		Description: "The ID of the last message received. It takes precedence over `after`.",
	})
}

func (d *document) add(s signature, success content) *operation {
	op, status := &operation{Responses: maps.Clone(d.failures)}, strconv.Itoa(s.status)
	maps.Copy(success, d.failures[status].Content)
	op.Responses[status] = response{http.StatusText(s.status), success}
	first := d.firstLike(s.pattern)
	for _, name := range first.wildcards {
		op.Parameters = append(op.Parameters, parameter{Name: name, In: "path", Required: true, Schema: shortText(`^[^{}\x00]+$`)})
	}
	for _, p := range s.parameters.List {
		described := parameter{Name: p.Name, In: "query", Required: p.Required, Schema: p.Schema}
		if p.JSON {
			described.Schema, described.Content = nil, content{jsonType: {Schema: p.Schema}}
		}
		op.Parameters = append(op.Parameters, described)
	}
	if d.root.Paths[first.path] == nil {
		d.root.Paths[first.path] = map[string]*operation{}
	}
	d.root.Paths[first.path][strings.ToLower(s.method)] = op
	return op
}

// firstLike returns the first pattern with the shape of p. OpenAPI forbids paths that differ only in the
// names of their wildcards.
func (d *document) firstLike(p pattern) pattern {
	shape := p.shape()
	if _, ok := d.patterns[shape]; !ok {
		d.patterns[shape] = p
	}
	return d.patterns[shape]
}

// streamEvent returns the schema of one server-sent event. Only events without a name carry data of the route.
func streamEvent(data *jsonschema.Schema) *jsonschema.Schema {
	return &jsonschema.Schema{Type: "object", AnyOf: []*jsonschema.Schema{
		{Properties: map[string]*jsonschema.Schema{"data": {Type: "string", ContentMediaType: jsonType, ContentSchema: data}}},
		{Properties: map[string]*jsonschema.Schema{"event": {Enum: []any{"gap", "problem"}}}, Required: []string{"event"}},
	}}
}

// shortText returns the schema of an id or a key.
func shortText(pattern string) *jsonschema.Schema {
	return &jsonschema.Schema{Type: "string", MinLength: new(1), MaxLength: new(512), Pattern: pattern}
}
