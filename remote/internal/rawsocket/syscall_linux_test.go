//go:build linux && !race

package rawsocket

import (
	"os"
	"testing"
)

// TestConnWorksWithNonSocketDescriptor: a user's net.Conn may have a descriptor that is no socket.
func TestConnWorksWithNonSocketDescriptor(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	defer w.Close()
	if n, errno := write(w.Fd(), []byte("abc")); n != 3 || errno != 0 {
		t.Fatalf("wrote %d bytes: %v", n, errno)
	}
	b := make([]byte, 8)
	if n, errno := read(r.Fd(), b); string(b[:n]) != "abc" || errno != 0 {
		t.Errorf("read %q: %v", b[:n], errno)
	}
}
