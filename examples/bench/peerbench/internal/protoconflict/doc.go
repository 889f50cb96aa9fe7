// Package protoconflict lets one program link protoactor-go and hollywood. Both register actor.proto
// with a message actor.PID, which makes the protobuf package panic. Ignoring the conflict is safe,
// since both look up only user messages by name.
//
// The variable must be set before either is initialised. Go initialises packages in the order of
// their import paths, once their imports are ready. This package imports only os and sorts before
// google.golang.org/protobuf, which both need. So importing it anywhere is enough.
package protoconflict

import "os"

var _ = os.Setenv("GOLANG_PROTOBUF_REGISTRATION_CONFLICT", "ignore")
