// Package executable tells the builds of a program apart.
package executable

import (
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/cespare/xxhash/v2"
)

// Digest returns a hash of the running executable, as 16 hexadecimal digits. Only the first call reads the file.
var Digest = sync.OnceValues(func() (string, error) {
	file, err := open()
	if err != nil {
		return "", err
	}
	defer file.Close()
	hash := xxhash.New()
	_, err = io.Copy(hash, file)
	return fmt.Sprintf("%016x", hash.Sum64()), err
})

func open() (*os.File, error) {
	if file, err := os.Open("/proc/self/exe"); err == nil { // a deployment may have replaced the file at its path
		return file, nil
	}
	path, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return os.Open(path)
}
