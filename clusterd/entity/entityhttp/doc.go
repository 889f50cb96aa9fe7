// Package entityhttp serves typed entities over HTTP: calls as JSON, live reads as server-sent events,
// errors as problem details (RFC 9457), and an OpenAPI document that describes them.
//
//	api, err := entityhttp.Config{Identify: identify, PathFields: true}.Handler(node,
//		entityhttp.Call("POST /tickets/{id}/messages", http.StatusCreated, Post.Call),
//		entityhttp.Query("GET /tickets/{id}", Get),
//		entityhttp.Events("GET /tickets/{id}/events", Tickets),
//		entityhttp.OpenAPI("GET /openapi.json"))
//
// Only the listed routes exist. Their patterns are those of [net/http.ServeMux], and must have a method.
// The handler is safe for concurrent use and keeps no sessions, so any node or client can serve any request.
//
// # Requests
//
// A body is JSON in UTF-8, whatever its Content-Type, with at most 1 MiB, 64 levels of nesting, and
// 50,000 objects and arrays. GET and DELETE take URL parameters instead: one for each field, or "value"
// if the request is not a struct. Names ignore case. A missing field is zero, and an unknown or repeated
// one is an error. Protobuf messages use their canonical JSON form. The parameter "access_token" is
// left to Identify, unless it names a field. See also [Config.PathFields].
//
// # Streams
//
// A stream stays open through outages of up to 15 seconds, and sends heartbeats. It closes if its client
// accepts no data for ten seconds, when the [net/http.Server] shuts down, and within
// [Config.MaxStreamTime], so that the client reconnects and is identified again. An error in an open
// stream, or with status 429 or 5xx, is sent as an event named "problem".
//
// # Memory
//
// A handler limits the memory that its large requests and results hold together. The excess waits for a few
// seconds and then gets status 503, and slow clients are disconnected while others wait for their memory.
//
// Authentication, CORS headers, rate limits and timeouts for slow uploads are left to the application
// and its server. See docs/entities/http.md.
package entityhttp
