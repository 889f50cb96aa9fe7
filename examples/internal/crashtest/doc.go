// Package crashtest has only tests. They run entity handlers that really exit their process, on nodes that
// are restarted whenever they die:
//
//	PANDO_TEST_LONG=1 go test -v ./examples/internal/crashtest
package crashtest
