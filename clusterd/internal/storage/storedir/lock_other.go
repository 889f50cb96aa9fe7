//go:build (!unix && !windows) || aix

package storedir

import (
	"errors"
	"os"
)

func tryLock(*os.File, bool) error { return errors.ErrUnsupported }

func unlockToUpgrade(*os.File) {}
