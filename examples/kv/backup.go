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
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/boltstore"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/store"
	"github.com/pando-go/pando/clusterd/wholefile"

	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/kv/internal/resp"
)

const backupAbout = `kv backup copies the data of a running cluster into a new folder, with a file for
each node that was started with -dir. The nodes go on meanwhile. What was
acknowledged before the backup began is in it; each slot is as it was at one
moment, which is not the same for all.

Example:
  kv backup -from 127.0.0.1:7001 -to backups/monday
`

// copyIdle is how long either side of a copy waits for the other one.
const copyIdle = 30 * time.Second

// copySuffix is that of the files in a backup.
const copySuffix = ".db"

func backupMain(args []string, out, errs io.Writer) error {
	var from, to string
	f := cli.Flags("kv backup", backupAbout, errs)
	f.StringVar(&from, "from", "", "`address` for clients of any node of the cluster (required)")
	f.StringVar(&to, "to", "", "`folder` for the copies, which must be new or empty (required)")
	var as guest
	f.StringVar(&as.password, "requirepass", "", "`password` that the nodes want")
	f.StringVar(&as.passwordFile, "requirepass-file", "", "`file` with that password")
	f.StringVar(&as.ca, "client-tls-ca", "", "`file` with the authorities of the nodes' -client-tls-cert, if they have one")
	if err := cli.Parse(f, args); err != nil {
		return err
	}
	if err := errors.Join(endpoint.Check("from", from), as.resolve()); err != nil {
		return err
	}
	draft, err := draftOf("to", to)
	if err != nil {
		return err
	}
	ctx, _, release := clusterd.UntilSignal(context.Background())
	defer release()
	uncertain, err := backup(ctx, &as, from, draft, errs)
	if err != nil {
		return errors.Join(err, os.RemoveAll(draft))
	}
	if err := publish(draft, to); err != nil {
		return err
	}
	if uncertain > 0 {
		return fmt.Errorf("%s has every slot, but the last changes may be missing: "+tooFewCopies, to, uncertain)
	}
	say(out, "%s is complete. To make a new cluster of it:\n  kv restore -from %s -to NEW-FOLDER", to, shellWord(to))
	return nil
}

// shellWord quotes a name, if need be, for a command that is pasted into a shell.
func shellWord(name string) string {
	if !strings.ContainsAny(name, " \t\n'\"`$&|;<>()*?[]{}#!") {
		return name
	}
	return "'" + strings.ReplaceAll(name, "'", `'\''`) + "'"
}

var errNoBackup = errors.New("interrupted: there is no backup")

const tooFewCopies = "of %d shards too few nodes were copied"

// innerDraft is the name of the draft within a folder that is there already.
const innerDraft = "incomplete.part"

// draftOf makes the folder in which a new one is prepared: it gets its name when it is
// complete. What has something is refused. An empty folder gets the draft inside and stays:
// it may be a mount point or a link to another disk, and has its owner and mode.
func draftOf(flagName, folder string) (string, error) {
	if folder == "" {
		return "", cli.Usagef("-%s is missing: give it a new folder", flagName)
	}
	folder = filepath.Clean(folder)
	draft := folder + ".part"
	if _, err := os.Lstat(folder); !errors.Is(err, os.ErrNotExist) {
		if err := wantEmpty(folder); err != nil {
			return "", cli.Usagef("-%s %s: %s", flagName, folder, err)
		}
		draft = filepath.Join(folder, innerDraft)
	}
	if err := os.MkdirAll(filepath.Dir(draft), 0o700); err != nil {
		return "", cli.Usagef("-%s: %s", flagName, err)
	}
	err := os.Mkdir(draft, 0o700)
	if errors.Is(err, os.ErrExist) {
		return "", cli.Usagef("-%s: %s: is another command at work? If not, delete it", flagName, err)
	}
	if err != nil {
		return "", cli.Usagef("-%s: %s", flagName, err)
	}
	return draft, nil
}

// wantEmpty refuses a folder that has more than a draft, or than a new file system has.
func wantEmpty(folder string) error {
	list, err := os.ReadDir(folder)
	if slices.ContainsFunc(list, func(e os.DirEntry) bool { return e.Name() != innerDraft && e.Name() != "lost+found" }) {
		return errors.New("it is not empty, and nothing is written over")
	}
	return err
}

// publish gives a draft its name, or moves its files into the folder that it is in.
func publish(draft, folder string) error {
	if folder = filepath.Clean(folder); filepath.Dir(draft) != folder {
		return errors.Join(wholefile.SyncDir(draft), wholefile.Rename(draft, folder))
	}
	files, err := os.ReadDir(draft)
	if err = errors.Join(err, wantEmpty(folder)); err != nil {
		return fmt.Errorf("%s: %w", folder, err)
	}
	for _, f := range files {
		if err := os.Rename(filepath.Join(draft, f.Name()), filepath.Join(folder, f.Name())); err != nil {
			return err
		}
	}
	return errors.Join(os.Remove(draft), wholefile.SyncDir(folder))
}

// backup copies the stores of all nodes into a folder. It returns how many shards may lack
// something, since nodes could not be copied.
func backup(ctx context.Context, as *guest, from, folder string, log io.Writer) (uncertain int, err error) {
	nodes, err := nodesAt(ctx, as, from)
	if ctx.Err() != nil {
		return 0, errNoBackup
	}
	if err != nil {
		return 0, fmt.Errorf("ask %s for its nodes: %w", from, err)
	}
	copied := 0
	for id, address := range nodes { // order: each has its own file
		err := copyNode(ctx, as, address, filepath.Join(folder, id+copySuffix), log)
		switch {
		case ctx.Err() != nil:
			return 0, errNoBackup
		case err != nil:
			say(log, "copy %s: %s", address, err)
		default:
			copied++
		}
	}
	if copied == 0 {
		return 0, errors.New("no node could be copied")
	}
	copies, err := openCopies([]string{folder})
	defer closeAll(copies)
	if err != nil {
		return 0, err
	}
	return durable.Uncertain(copies)
}

// request sends a command and returns the length of the bulk string that answers it.
func request(ctx context.Context, as *guest, address, command string) (conn net.Conn, in *bufio.Reader, size int64, err error) {
	conn, err = (&net.Dialer{Timeout: 5 * time.Second}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, nil, 0, err
	}
	plain := conn
	release := context.AfterFunc(ctx, func() { plain.Close() })
	defer release()
	if conn, err = as.dialed(plain, address); err != nil {
		plain.Close()
		return nil, nil, 0, err
	}
	conn = &patient{Conn: conn}
	in = bufio.NewReader(conn)
	line := "+OK"
	if as.password != "" {
		line, err = exchange(conn, in, "AUTH", as.password)
	}
	if err == nil && line == "+OK" {
		line, err = exchange(conn, in, strings.Fields(command)...)
	}
	switch {
	case errors.Is(err, io.EOF) && as.ca == "" && as.cert == "":
		err = errors.New("it closes the connection: if it talks in TLS, name its authority with -client-tls-ca")
	case err != nil:
	case line == "-"+errNoAuth:
		err = errors.New("it wants a password: give it with -requirepass-file")
	case strings.HasPrefix(line, "$"):
		size, err = strconv.ParseInt(line[1:], 10, 64)
	case strings.HasPrefix(line, "-"):
		err = errors.New(strings.TrimPrefix(line, "-ERR "))
	default:
		err = errors.New("this is no address for clients")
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
	return strings.TrimSpace(line), err
}

// patient is a connection that ends when nothing moves for copyIdle.
type patient struct{ net.Conn }

// Read reads.
func (p *patient) Read(b []byte) (int, error) {
	_ = p.SetReadDeadline(time.Now().Add(copyIdle)) // a connection that is gone says so below
	return p.Conn.Read(b)
}

// Write writes.
func (p *patient) Write(b []byte) (int, error) {
	_ = p.SetWriteDeadline(time.Now().Add(copyIdle))
	return p.Conn.Write(b)
}

// nodesAt asks a node for the addresses of all, by id.
func nodesAt(ctx context.Context, as *guest, address string) (map[string]string, error) {
	conn, in, size, err := request(ctx, as, address, "CLUSTER NODES")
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
func copyNode(ctx context.Context, as *guest, address, path string, log io.Writer) error {
	conn, in, size, err := request(ctx, as, address, "CLUSTER BACKUP")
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

// progress prints how far something is, once a second.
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

// countTo counts bytes for a progress in MB.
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

// openCopies opens files, folders that kv backup made, and the folders of nodes that do
// not run. The caller closes what is returned, also with an error.
func openCopies(paths []string) (list []store.Store, err error) {
	for _, path := range paths {
		files := copiesIn(path)
		if len(files) == 0 {
			files = []string{path}
		}
		for _, file := range files {
			c, err := boltstore.OpenCopy(file)
			if err != nil {
				return list, err
			}
			list = append(list, c)
		}
	}
	return list, nil
}

// copiesIn are the files in a folder that are named as stores are.
func copiesIn(folder string) (files []string) {
	list, _ := os.ReadDir(folder) // what is no folder has none
	for _, e := range list {
		if strings.HasSuffix(e.Name(), copySuffix) {
			files = append(files, filepath.Join(folder, e.Name()))
		}
	}
	return files
}

func closeAll(list []store.Store) {
	for _, s := range list {
		_ = s.Close() // nothing was written, or its error was told
	}
}

// backup is CLUSTER BACKUP: the file of this node's store, as one bulk string that goes
// to the connection while it is read.
func (c *client) backup() {
	if c.srv.data == nil {
		c.w.Error("ERR this node keeps nothing on a disk: start it with -dir")
		return
	}
	snap, err := c.srv.data.Snapshot()
	if err != nil {
		c.w.Error("ERR " + err.Error())
		return
	}
	defer snap.Close()
	c.w.Raw(fmt.Appendf(nil, "$%d\r\n", snap.Size()))
	c.send()
	conn := &patient{c.conn}
	_, err = snap.WriteTo(conn)
	_ = conn.SetWriteDeadline(time.Time{})
	if err != nil {
		c.srv.log.Warn("a backup was not completed", "to", c.from, "error", err)
		c.closing = true // the reply has no end
		_ = conn.Close()
		return
	}
	c.w.Raw([]byte("\r\n"))
}
