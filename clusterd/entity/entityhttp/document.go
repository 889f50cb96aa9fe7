package entityhttp

import (
	"maps"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/pando-go/pando/clusterd/entity/entityhttp/internal/apijson"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// document collects the routes of a handler into an OpenAPI document. It does not change once the
// handler has been built.
type document struct {
	root     openAPI
	schemas  *apijson.Schemas
	failures map[string]response // those of every route
	patterns map[string]pattern  // the first one of each shape
	ids      map[string]bool     // of the operations
}

func newDocument(title string, c Config) *document {
	schemas := apijson.NewSchemas()
	schemas.OpenRequests = c.IgnoreUnknownFields
	problemJSON, _ := apijson.For(reflect.TypeFor[problem]()) // the type is supported
	details := content{problemType: {Schema: schemas.Result(problemJSON)}}
	schemas.Definitions["Problem"].Properties["code"] = codeSchema(c.Status)
	if c.WriteError != nil {
		details = content{"*/*": {}}
	}
	failures := map[string]response{
		"4XX": {"The request was invalid or was rejected.", details},
		"503": {"The service is unavailable. Nothing was changed.", details},
		"504": {"The outcome is unknown. Repeat a write only with the same Idempotency-Key.", details},
		"5XX": {"The server has failed.", details},
	}
	if slices.Contains(slices.Collect(maps.Values(c.Status)), http.StatusAccepted) {
		failures["202"] = response{"The work has not finished yet.", details}
	}
	root := openAPI{OpenAPI: "3.1.0", Info: info{title, "1"}, Paths: map[string]map[string]*operation{}, Components: components{schemas.Definitions}}
	return &document{root, schemas, failures, map[string]pattern{}, map[string]bool{}}
}

// codeSchema lists the known codes of problems. It is open, because a handler may return any declared error.
func codeSchema(statuses map[error]int) *jsonschema.Schema {
	codes := slices.Clone(standardCodes)
	for _, err := range byPrecedence(statuses) {
		if code := typed.OutcomeOf(err).GetCode(); code != "" && !slices.Contains(codes, code) {
			codes = append(codes, code)
		}
	}
	known := &jsonschema.Schema{Type: "string"}
	for _, code := range codes {
		known.Enum = append(known.Enum, code)
	}
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{known, {Type: "string", Description: "Another error of the application."}}}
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
		op.RequestBody = &requestBody{!s.path.CoversRequest(), content{jsonType: {Schema: d.schemas.Request(s.body)}}}
	}
}

func (d *document) addRead(s signature) *operation {
	return d.add(s, content{jsonType: {Schema: d.schemas.Result(s.result)}})
}

// addQuery describes the stream only in words. Given a second media type, generated clients would return
// the union of both schemas.
func (d *document) addQuery(s signature) {
	op := d.addRead(s)
	op.Description = "With `Accept: text/event-stream`, streams the result whenever it changes, as the data of server-sent events."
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
	op.Description = "Streams the entity's events after a cursor. Without one, and after an event named `gap`, " +
		"it begins with the oldest retained event, or with the next new one if `after` is `now`."
	op.Parameters = append(op.Parameters, parameter{
		Name: cursorHeader, In: "header", Schema: &jsonschema.Schema{Type: "string"},
		Description: "The ID of the last message received. It takes precedence over `lastEventId`, and that over `after`.",
	})
}

func (d *document) add(s signature, success content) *operation {
	op, status := &operation{ID: d.newOperationID(s.pattern), Responses: maps.Clone(d.failures)}, strconv.Itoa(s.status)
	maps.Copy(success, d.failures[status].Content)
	op.Responses[status] = response{http.StatusText(s.status), success}
	first := d.firstLike(s.pattern)
	for i, own := range s.wildcards[:min(len(s.wildcards), len(first.wildcards))] { // a malformed pattern may have more
		op.Parameters = append(op.Parameters, parameter{Name: first.wildcards[i], In: "path", Required: true, Schema: s.wildcardSchema(own)})
	}
	for _, p := range s.parameters.List {
		if s.path.Has(p.Name) {
			continue
		}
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

var wordPattern = regexp.MustCompile(`[A-Za-z0-9]+`)

func (d *document) newOperationID(p pattern) string {
	var base strings.Builder
	base.WriteString(strings.ToLower(p.method))
	for _, word := range wordPattern.FindAllString(strings.ReplaceAll(p.path, "{", "by "), -1) {
		base.WriteString(strings.ToUpper(word[:1]) + word[1:])
	}
	id := base.String()
	for n := 2; d.ids[id]; n++ {
		id = base.String() + strconv.Itoa(n)
	}
	d.ids[id] = true
	return id
}

func (s signature) wildcardSchema(name string) *jsonschema.Schema {
	for _, f := range s.path.List {
		if f.Wildcard == name {
			return f.Schema
		}
	}
	return shortText(`^[^{}\x00]+$`)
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
		{Properties: map[string]*jsonschema.Schema{"event": {Enum: []any{"gap", "position", "problem"}}}, Required: []string{"event"}},
	}}
}

// shortText returns the schema of an id or a key.
func shortText(pattern string) *jsonschema.Schema {
	return &jsonschema.Schema{Type: "string", MinLength: new(1), MaxLength: new(512), Pattern: pattern}
}
