// Package crashtest has only tests. They run nodes whose processes really die and are restarted: in an
// entity handler, during a checkpoint or transfer of the embedded backend, one after another, or in a power cut:
//
//	PANDO_TEST_LONG=1 go test -v ./examples/internal/crashtest
//
// A power cut shuts down an ext4 file system on a loop device without flushing its journal. That needs Linux
// and root. It does not model a disk's own cache or torn sectors.
package crashtest
