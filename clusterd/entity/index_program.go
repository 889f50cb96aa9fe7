package entity

import (
	"crypto/rand"
	"crypto/sha256"
	"io"
	"os"
	"reflect"
	"runtime"
	"sync"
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
	file, err := openExecutable()
	if err != nil {
		return rand.Text()
	}
	defer file.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, file); err != nil {
		return rand.Text()
	}
	return string(sum.Sum(nil))
})

func openExecutable() (*os.File, error) {
	if file, err := os.Open("/proc/self/exe"); err == nil { // a deployment may have replaced the file at its path
		return file, nil
	}
	path, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return os.Open(path)
}
