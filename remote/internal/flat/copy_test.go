package flat_test

import (
	"bytes"
	"testing"

	"github.com/pando-go/pando/remote/internal/flat"
)

func TestCopySharesNoMemory(t *testing.T) {
	source := []byte("one")
	a, b := flat.Copy(source), flat.Copy([]byte("two"))
	clear(source)
	if a = append(a, '!'); string(a) != "one!" || string(b) != "two" {
		t.Errorf("got %q and %q, want one! and two", a, b)
	}
}

func TestCopyHasNoSpareCapacity(t *testing.T) {
	for _, n := range []int{0, 1, 33, 4097} {
		want := bytes.Repeat([]byte{7}, n)
		if got := flat.Copy(want); !bytes.Equal(got, want) || cap(got) != n {
			t.Errorf("copy of %d bytes has length %d and capacity %d", n, len(got), cap(got))
		}
	}
}
