//go:build !linux

package remote

import "net"

// endOnLoss does nothing here: AckTimeout ends a connection whose packets are lost.
func endOnLoss(net.Conn) {}
