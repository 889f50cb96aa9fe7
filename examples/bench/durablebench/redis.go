//go:build linux

package main

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"time"
)

// redis is a primary and two replicas that sync each write. A write is SET and, in the same packet,
// WAIT for one replica. That blocks a connection, so each caller has its own. WAITAOF promises more,
// but takes half a second for a lone caller.
type redis []redisConn

type redisConn struct {
	net.Conn
	in *bufio.Reader
}

func startRedis(ctx context.Context, s *system) (client, error) {
	addresses := s.takeAddresses(3)
	for i, address := range addresses {
		args := []string{"--bind", "127.0.0.1", "--port", portOf(address), "--dir", s.dataDir(i),
			"--save", "", "--appendonly", "yes", "--appendfsync", "always", "--repl-diskless-sync-delay", "0"}
		if i > 0 {
			args = append(args, "--replicaof", "127.0.0.1", portOf(addresses[0]))
		}
		if err := cmp.Or(os.Mkdir(s.dataDir(i), 0o700), s.launch("redis-server", args...)); err != nil {
			return nil, err
		}
	}
	r := make(redis, maxCallers)
	for i := range r {
		if err := s.await(ctx, func() (err error) { r[i].Conn, err = net.Dial("tcp", addresses[0]); return err }); err != nil {
			return nil, err
		}
		r[i].in = bufio.NewReader(r[i])
	}
	replicas, err := r[0].call(2, "SET ready 1\r\nWAIT 2 60000\r\n")
	if err == nil && string(replicas) != "2" {
		err = errors.New("the replicas did not connect")
	}
	time.Sleep(2 * time.Second) // until the replicas have created their append-only files
	return r, err
}

// call sends commands, and returns the last of the given number of replies.
func (c redisConn) call(items int, format string, args ...any) (last []byte, err error) {
	if _, err := fmt.Fprintf(c, format, args...); err != nil {
		return nil, err
	}
	for range items {
		line, err := c.in.ReadBytes('\n')
		if err != nil || line[0] == '-' {
			return nil, cmp.Or(err, errors.New(string(line)))
		}
		last = bytes.TrimSpace(line[1:])
		if line[0] == '$' && last[0] != '-' {
			n, _ := strconv.Atoi(string(last))
			last = make([]byte, n, n+2)
			if _, err := io.ReadFull(c.in, last[:n+2]); err != nil {
				return nil, err
			}
		}
	}
	return last, nil
}

func (r redis) write(_ context.Context, caller int, id string, state []byte) error {
	_, err := r[caller].call(2, "*3\r\n$3\r\nSET\r\n$%d\r\n%s\r\n$%d\r\n%s\r\nWAIT 1 0\r\n", len(id), id, len(state), state)
	return err
}

func (r redis) read(_ context.Context, caller int, id string) ([]byte, error) {
	return r[caller].call(1, "GET %s\r\n", id)
}

func (r redis) close() {
	for _, c := range r {
		_ = c.Close()
	}
}
