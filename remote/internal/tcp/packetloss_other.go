//go:build !linux

package tcp

import "net"

// EndOnLoss does nothing here: the caller's own timeout ends a connection whose packets are lost.
func EndOnLoss(net.Conn) {}
