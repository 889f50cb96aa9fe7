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
// left to Identify, unless it names a field. See also [Config.PathFields] and [Config.IgnoreUnknownFields].
//
// A body may begin with a byte order mark. It may be empty only if the request has no fields, or the path
// fills all of them. null is an error for anything but a pointer, slice or map. A name in
// [entity.DropFields] is ignored, so that open pages survive the removal of a field; protobuf messages
// refuse such names.
//
// A slice takes a repeated parameter, and anything more deeply nested is written as JSON. For a type with
// its own UnmarshalJSON, other than time.Time, a parameter that is valid JSON is passed as it is, so a
// string such as "123" needs quotes.
//
// # Responses
//
// A result that is a nil slice or map is sent as [] or {}. Inside a result, it is null. A problem with the
// code "invalid_request" names its field in "pointer" or "parameter", or for protobuf only in "detail".
// With status 401, WWW-Authenticate is "Bearer" unless middleware has set it. [Config.WriteError] gives
// errors another format.
//
// # Streams
//
// A stream stays open through outages of up to 15 seconds, and sends a comment as a heartbeat after 3 s of
// silence. A client should reconnect once it has missed two. The stream closes if its client
// accepts less than 16 KiB in 10 s, when the [net/http.Server] shuts down, and within
// [Config.MaxStreamTime], so that the client reconnects and is identified again. An error in an open
// stream, or with status 429 or 5xx, is sent as an event named "problem".
//
// Such a stream has status 200, and closes after the event; an EventSource tries again after 5 s. The code
// is "unavailable" after a longer outage, and "too_many_streams" beyond the limits of [Config]. A guard's
// denial has its own status if the stream has not begun, as in a reconnection. The server's timeouts do not
// end streams, and a slow client never delays the entity.
//
// A stream needs the connection's deadlines. Behind middleware whose ResponseWriter hides them from
// [net/http.ResponseController], it fails with status 500, and the log names the missing Unwrap method.
//
// # Memory
//
// A handler limits the memory that its large requests and results hold together. The excess waits for a few
// seconds and then gets status 503, and slow clients are disconnected while others wait for their memory.
//
// Authentication, CORS headers, rate limits and timeouts for slow uploads are left to the application
// and its server. See https://github.com/pando-go/pando/blob/main/docs/entities/http.md.
package entityhttp
