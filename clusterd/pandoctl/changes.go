package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"

	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/wholefile"
)

// do has a node carry out a command with its arguments, and prints what it does.
func do(path string, args ...string) func(context.Context, *call) error {
	return func(ctx context.Context, c *call) error {
		values := c.values(args...)
		if c.dry {
			values.Set("dry-run", "true")
		}
		var e admin.Effect
		if _, err := c.ask(ctx, http.MethodPost, path, values, &e); err != nil {
			return err
		}
		return c.tell(e)
	}
}

// tell prints what is done, or would be.
func (c *call) tell(e admin.Effect) error {
	if c.output == "json" {
		to := json.NewEncoder(c.out)
		to.SetEscapeHTML(false)
		to.SetIndent("", "  ")
		return to.Encode(e)
	}
	if e.DryRun {
		fmt.Fprint(c.out, "would do: ")
	}
	_, err := fmt.Fprintln(c.out, clean(e.Text))
	return err
}

// rebalance is what other clusters have a command for.
func rebalance(_ context.Context, c *call) error {
	return c.tell(admin.Effect{Text: "slots and copies rebalance by themselves; pandoctl shards tells where they are"})
}

// backup writes a file that is there when it is whole.
func backup(ctx context.Context, c *call) error {
	path := c.args[0]
	c.args = c.args[1:] // the rest is for the node
	if err := vacant(path); err != nil {
		return err
	}
	draft := path + ".part"
	file, err := os.OpenFile(draft, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return undone("backup", err)
	}
	if c.dry { // only making the draft shows that it can be made
		if err := errors.Join(file.Close(), os.Remove(draft)); err != nil {
			return err
		}
		return do("/backup", "store")(ctx, c)
	}
	n, err := download(ctx, c, file)
	if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
		return errors.Join(err, os.Remove(draft))
	}
	if err := wholefile.Rename(draft, path); err != nil {
		return err
	}
	return c.tell(admin.Effect{Text: fmt.Sprintf("%s has %d bytes", path, n)})
}

// vacant returns nil if this is a path, and nothing has it.
func vacant(path string) error {
	switch _, err := os.Lstat(path); {
	case path == "-":
		return usagef("nothing is written to standard output: give a path in place of -")
	case err == nil:
		return usagef("%s is there already, and nothing is written over", path)
	case !errors.Is(err, os.ErrNotExist):
		return usagef("%s", err)
	}
	return nil
}

// undone tells why a draft cannot be made.
func undone(work string, err error) error {
	if errors.Is(err, os.ErrExist) {
		return usagef("%s: is another %s at work? If not, delete it", err, work)
	}
	return usagef("%s", err)
}

func download(ctx context.Context, c *call, w io.Writer) (int64, error) {
	body, err := c.stream(ctx, http.MethodPost, "/backup", c.values("store"))
	if err != nil {
		return 0, err
	}
	defer body.Close()
	n, err := io.Copy(w, body)
	if err != nil {
		err = fmt.Errorf("the copy breaks off: %w", err)
	}
	return n, err
}
