package launcher

import (
	"io"
	"log"
)

// Say prints a line of the launcher.
type Say func(format string, args ...any)

// SayTo returns a Say that writes to w, and is safe for concurrent use.
func SayTo(w io.Writer) Say { return log.New(w, "", 0).Printf }
