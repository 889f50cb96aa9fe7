package launcher

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"sync"
)

// A process reserves a block of ports until it exits by listening on the first one. Concurrent
// programs therefore never get the same port.
const (
	firstPort = 10_000
	blocks    = 220
	blockSize = 100
)

// ports holds the blocks of this process.
var ports struct {
	mu   sync.Mutex
	held []net.Listener
	used int // ports handed out; wraps when no block is free
}

// FreeAddresses returns n free loopback addresses, sorted. None repeats until the blocks run out.
// They lie below the ephemeral ports, which the OS could assign while a node is not listening.
func FreeAddresses(n int) ([]string, error) {
	ports.mu.Lock()
	defer ports.mu.Unlock()
	var all []string
	for range blocks * blockSize {
		if len(all) == n {
			slices.Sort(all)
			return all, nil
		}
		port, err := nextPort()
		if err != nil {
			return nil, err
		}
		l, err := listen(port)
		if err != nil {
			continue // taken
		}
		_ = l.Close()
		all = append(all, l.Addr().String())
	}
	return nil, fmt.Errorf("found %d free ports starting at %d, want %d", len(all), firstPort, n)
}

// nextPort returns the next port of those that are held. The caller has the lock.
func nextPort() (int, error) {
	if ports.used == len(ports.held)*blockSize {
		begin := rand.IntN(blocks)
		for i := range blocks {
			if l, err := listen(firstPort + (begin+i)%blocks*blockSize); err == nil {
				ports.held = append(ports.held, l)
				break
			}
		}
	}
	switch {
	case len(ports.held) == 0:
		return 0, errors.New("all ports for nodes are taken")
	case ports.used == len(ports.held)*blockSize:
		ports.used = 0
	}
	block, i := ports.held[ports.used/blockSize], ports.used%blockSize
	ports.used++
	return int(netip.MustParseAddrPort(block.Addr().String()).Port()) + i, nil
}

func listen(port int) (net.Listener, error) {
	return net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
}
