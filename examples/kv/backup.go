package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/remote/wholefile"

	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/kv/internal/resp"
)

const backupAbout = `kv backup backs up a running cluster into a new directory, through any one node. The
backup holds all keys as they were at one moment, for which writes wait briefly.

If a slot is unavailable, kv backup warns, copies the nodes one by one, and exits with
status 1. Different slots are then from different moments.

Example:
  kv backup -from 127.0.0.1:7001 -to backups/monday
`

// backupIdleTimeout is how long either side of a backup waits for the other.
const backupIdleTimeout = 30 * time.Second

// copySuffix is the extension of the files in a backup.
const copySuffix = ".db"

func backupMain(args []string, out, errs io.Writer) error {
	var from, to string
	f := cli.Flags("kv backup", backupAbout, errs)
	f.StringVar(&from, "from", "", "client `address` of any node (required)")
	f.StringVar(&to, "to", "", "new or empty `directory` for the backup (required)")
	var creds credentials
	f.StringVar(&creds.password, "requirepass", "", "`password` that the nodes require")
	f.StringVar(&creds.passwordFile, "requirepass-file", "", "`file` with that password")
	f.StringVar(&creds.ca, "client-tls-ca", "", "`file` with the CA certificates for the nodes' -client-tls-cert, if they have one")
	if err := cli.Parse(f, args); err != nil {
		return err
	}
	if err := errors.Join(endpoint.Check("from", from), creds.resolve()); err != nil {
		return err
	}
	if to == "" {
		return errNoTarget
	}
	if err := backup.CheckDirs([]string{to}); err != nil {
		return cli.Usagef("-to: %s", err)
	}
	ctx, _, release := clusterd.UntilSignal(context.Background())
	defer release()
	if err := backUp(ctx, &creds, from, to, errs); err != nil {
		return err
	}
	say(out, "%s is complete. To create a new cluster from it:\n  kv restore -from %s -to NEW-FOLDER", to, shellQuote(to))
	return nil
}

// backUp takes a cluster backup, or copies the nodes if the cluster cannot provide one. The copies are
// kept, but count as a failure.
func backUp(ctx context.Context, creds *credentials, from, to string, log io.Writer) error {
	err := saveCluster(ctx, creds, from, to, log)
	switch {
	case err != nil && ctx.Err() != nil:
		return errNoBackup
	case errors.Is(err, backup.ErrInvalid):
		return cli.Usagef("-to: %s", err)
	case !errors.Is(err, backup.ErrUnavailable):
		return err
	}
	say(log, "%s\nwarning: copying the nodes one by one, so the slots will be from different moments", err)
	if err := saveNodes(ctx, creds, from, to, log); err != nil {
		return err
	}
	return fmt.Errorf("%s has every acknowledged write, but its slots are from different moments", to)
}

// saveNodes creates a directory with a copy of each node's store. It keeps an incomplete one.
func saveNodes(ctx context.Context, creds *credentials, from, to string, log io.Writer) error {
	staging, err := wholefile.StageDir(to)
	if err != nil {
		return cli.Usagef("-to: %s", err)
	}
	loss, err := copyNodes(ctx, creds, from, staging, log)
	if err != nil {
		return errors.Join(err, os.RemoveAll(staging))
	}
	if err := wholefile.CommitDir(staging, to); err != nil || loss == "" {
		return err
	}
	return fmt.Errorf("%s has every slot, but %s", to, loss)
}

// shellQuote quotes a name, if need be, for a command that is pasted into a shell.
func shellQuote(name string) string {
	if !strings.ContainsAny(name, " \t\n'\"`$&|;<>()*?[]{}#!") {
		return name
	}
	return "'" + strings.ReplaceAll(name, "'", `'\''`) + "'"
}

var errNoBackup = errors.New("interrupted: there is no backup")

var errNoTarget = cli.Usagef("-to is missing: pass a new directory")

// copyNodes copies the stores of all nodes into a folder. It returns a description of the data
// that may be missing because some nodes could not be copied.
func copyNodes(ctx context.Context, creds *credentials, from, folder string, log io.Writer) (loss string, err error) {
	nodes, err := nodesAt(ctx, creds, from)
	if ctx.Err() != nil {
		return "", errNoBackup
	}
	if err != nil {
		return "", fmt.Errorf("ask %s for its nodes: %w", from, err)
	}
	copied := 0
	for id, address := range nodes { // order: each has its own file
		err := copyNode(ctx, creds, address, filepath.Join(folder, id+copySuffix), log)
		switch {
		case ctx.Err() != nil:
			return "", errNoBackup
		case err != nil:
			say(log, "copy %s: %s", address, err)
		default:
			copied++
		}
	}
	if copied == 0 {
		return "", errors.New("no node could be copied")
	}
	set, err := backup.Open(ctx, copiesIn(folder), nil)
	if err != nil {
		return "", err
	}
	return set.Loss(), set.Close()
}

// request sends a command and returns the length of the bulk string that answers it, or 0 for a stream.
func request(ctx context.Context, creds *credentials, address, command string) (conn net.Conn, in *bufio.Reader, size int64, err error) {
	conn, err = (&net.Dialer{Timeout: 5 * time.Second}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, nil, 0, err
	}
	plain := conn
	release := context.AfterFunc(ctx, func() { plain.Close() })
	defer release()
	if conn, err = creds.wrapTLS(plain, address); err != nil {
		plain.Close()
		return nil, nil, 0, err
	}
	conn = &idleTimeoutConn{Conn: conn}
	in = bufio.NewReader(conn)
	line := "+OK"
	if creds.password != "" {
		line, err = exchange(conn, in, "AUTH", creds.password)
	}
	if err == nil && line == "+OK" {
		line, err = exchange(conn, in, strings.Fields(command)...)
	}
	switch {
	case errors.Is(err, io.EOF) && creds.ca == "" && creds.cert == "":
		err = errors.New("the node closed the connection: if it uses TLS, pass its CA with -client-tls-ca")
	case err != nil, line == streamReply:
	case line == "-"+errNoAuth:
		err = errors.New("the node requires a password: pass it with -requirepass-file")
	case strings.HasPrefix(line, "$"):
		size, err = strconv.ParseInt(line[1:], 10, 64)
	case strings.HasPrefix(line, "-"):
		err = errors.New(strings.TrimPrefix(line, "-ERR "))
	default:
		err = errors.New("not a client address")
	}
	if err != nil {
		conn.Close()
	}
	return conn, in, size, err
}

// exchange sends a command and returns the first line of the reply.
func exchange(conn io.Writer, in *bufio.Reader, words ...string) (string, error) {
	var w resp.Writer
	w.Array(len(words))
	for _, word := range words {
		w.Text(word)
	}
	if _, err := conn.Write(w.Buf); err != nil {
		return "", err
	}
	line, err := in.ReadString('\n')
	for line == "\n" { // see keepAlive
		line, err = in.ReadString('\n')
	}
	return strings.TrimSpace(line), err
}

// idleTimeoutConn fails a read or write that takes longer than backupIdleTimeout.
type idleTimeoutConn struct{ net.Conn }

// Read renews the deadline and reads.
func (p *idleTimeoutConn) Read(b []byte) (int, error) {
	_ = p.SetReadDeadline(time.Now().Add(backupIdleTimeout)) // Read reports a closed connection
	return p.Conn.Read(b)
}

// Write renews the deadline and writes.
func (p *idleTimeoutConn) Write(b []byte) (int, error) {
	_ = p.SetWriteDeadline(time.Now().Add(backupIdleTimeout))
	return p.Conn.Write(b)
}

// nodesAt asks a node for the client addresses of all nodes, by node ID.
func nodesAt(ctx context.Context, creds *credentials, address string) (map[string]string, error) {
	conn, in, size, err := request(ctx, creds, address, "CLUSTER NODES")
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	text, err := io.ReadAll(io.LimitReader(in, size))
	if err != nil {
		return nil, err
	}
	nodes := map[string]string{}
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) > 2 {
			client, _, _ := strings.Cut(words[1], "@")
			if colon := strings.LastIndexByte(client, ':'); colon > 0 {
				nodes[words[0]] = net.JoinHostPort(strings.Trim(client[:colon], "[]"), client[colon+1:])
			}
		}
	}
	return nodes, nil
}

// copyNode writes a copy of one node's store into a file.
func copyNode(ctx context.Context, creds *credentials, address, path string, log io.Writer) error {
	conn, in, size, err := request(ctx, creds, address, "CLUSTER BACKUP")
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	p := newProgress(log, "copied %d of %d MB from "+address, int(size>>20))
	n, err := io.Copy(io.MultiWriter(file, countTo(p)), io.LimitReader(in, size))
	if err == nil && n < size {
		err = io.ErrUnexpectedEOF
	}
	if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	p.done()
	return nil
}

// progress prints a progress line at most once a second.
type progress struct {
	w      io.Writer
	format string
	all    int
	last   time.Time
}

func newProgress(w io.Writer, format string, all int) *progress {
	return &progress{w: w, format: format, all: all, last: time.Now()}
}

func (p *progress) at(n int) {
	if now := time.Now(); now.Sub(p.last) >= time.Second {
		p.last = now
		say(p.w, p.format, n, p.all)
	}
}

func (p *progress) done() { say(p.w, p.format, p.all, p.all) }

// countTo returns a writer that reports the megabytes written to p.
func countTo(p *progress) io.Writer { return &counter{p: p} }

type counter struct {
	p *progress
	n int64
}

// Write counts.
func (c *counter) Write(b []byte) (int, error) {
	c.n += int64(len(b))
	c.p.at(int(c.n >> 20))
	return len(b), nil
}

// backupFiles replaces each directory in paths with the store files that it contains.
func backupFiles(paths []string) (all []string) {
	for _, path := range paths {
		files := copiesIn(path)
		if len(files) == 0 {
			files = []string{path}
		}
		all = append(all, files...)
	}
	return all
}

// copiesIn lists the store files in a folder.
func copiesIn(folder string) (files []string) {
	list, _ := os.ReadDir(folder) // empty if it is not a folder
	for _, e := range list {
		if strings.HasSuffix(e.Name(), copySuffix) {
			files = append(files, filepath.Join(folder, e.Name()))
		}
	}
	return files
}

// keepAlive calls send shortly before each idle timeout, until stop is called or an hour has passed.
// A node uses it to send empty lines while a large store prepares its snapshot.
func keepAlive(send func()) (stop func()) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Hour)
	var sender sync.WaitGroup
	sender.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(backupIdleTimeout * 2 / 3):
				send()
			}
		}
	})
	return func() { cancel(); sender.Wait() }
}

// backup implements CLUSTER BACKUP. It streams this node's store file as one bulk string.
func (c *client) backup() {
	if c.srv.data == nil {
		c.w.Error("ERR this node stores no data on disk: start it with -dir")
		return
	}
	stop := keepAlive(func() { c.w.Raw([]byte("\n")); c.send() })
	snap, err := c.srv.data.Snapshot()
	stop()
	if err != nil {
		c.w.Error("ERR " + err.Error())
		return
	}
	defer snap.Close()
	c.w.Raw(fmt.Appendf(nil, "$%d\r\n", snap.Size()))
	c.send()
	conn := &idleTimeoutConn{c.conn}
	_, err = snap.WriteTo(conn)
	_ = conn.SetWriteDeadline(time.Time{})
	if err != nil {
		c.srv.log.Warn("a backup was not completed", "to", c.from, "error", err)
		c.closing = true // the reply is truncated
		_ = conn.Close()
		return
	}
	c.w.Raw([]byte("\r\n"))
}
