// Package crashtest has only tests. They run nodes whose processes really die and are restarted: in an
// entity handler, or during a conversion, checkpoint or transfer of the embedded backend:
//
//	PANDO_TEST_LONG=1 go test -v ./examples/internal/crashtest
package crashtest
