//go:build !linux

package spin

import "net"

// sharedCPUCheck is implemented only for Linux, the only system on which readers spin.
func sharedCPUCheck(net.Conn) func() bool { return never }
