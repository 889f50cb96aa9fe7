package entity

import (
	"crypto/rand"
	"crypto/sha256"
	"reflect"
	"runtime"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/node/executable"
)

// programOf returns a digest of a function and of everything that it may call. The name distinguishes the
// programs that a test runs in one process.
func programOf(f any) []byte {
	name := runtime.FuncForPC(reflect.ValueOf(f).Pointer()).Name()
	sum := sha256.Sum256([]byte(executableDigest() + name))
	return sum[:8]
}

// executableDigest identifies the running executable. If that is unreadable, each process counts as a new one.
var executableDigest = sync.OnceValue(func() string {
	digest, err := executable.Digest()
	if err != nil {
		return rand.Text()
	}
	return digest
})
