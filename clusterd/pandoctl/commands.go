package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/remote/wholefile"
)

// post returns a command that POSTs its arguments to path and prints the effect.
func post(path string, args ...string) func(context.Context, *call) error {
	return func(ctx context.Context, c *call) error {
		values := c.values(args...)
		if c.dry {
			values.Set("dry-run", "true")
		}
		var e adminapi.Effect
		if _, err := c.fetchJSON(ctx, http.MethodPost, path, values, &e); err != nil {
			return err
		}
		if e.Text == "" {
			return c.notAdminError(path)
		}
		return c.printEffect(e)
	}
}

// printEffect prints what is done, or would be.
func (c *call) printEffect(e adminapi.Effect) error {
	if c.output == "json" {
		return c.jsonEncoder().Encode(e)
	}
	if e.DryRun {
		fmt.Fprint(c.out, "would do: ")
	}
	_, err := fmt.Fprintln(c.out, sanitize(e.Text))
	return err
}

func (c *call) jsonEncoder() *json.Encoder {
	to := json.NewEncoder(c.out)
	to.SetEscapeHTML(false)
	to.SetIndent("", "  ")
	return to
}

// rebalance exists because other clusters have such a command. It only explains that none is
// needed.
func rebalance(_ context.Context, c *call) error {
	return c.printEffect(adminapi.Effect{Text: "entities and replicas are rebalanced automatically; pandoctl shards shows their placement"})
}

// saveBackup downloads a store. The file gets its name only once it is complete.
func saveBackup(ctx context.Context, c *call) error {
	path := c.args[0]
	c.args = c.args[1:] // the rest is for the node
	if err := checkNewPath(path); err != nil {
		return err
	}
	temp := path + ".part"
	file, err := os.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return tempFileError(err)
	}
	if c.dry { // the file was created only to check that this is possible
		if err := errors.Join(file.Close(), os.Remove(temp)); err != nil {
			return err
		}
		return previewBackup(ctx, c)
	}
	n, err := download(ctx, c, file)
	if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
		return errors.Join(err, os.Remove(temp))
	}
	if err := wholefile.Rename(temp, path); err != nil {
		return err
	}
	return c.printEffect(adminapi.Effect{Text: fmt.Sprintf("%s has %d bytes", path, n)})
}

var errStandardOutput = usagef("cannot write to standard output: specify a path instead of -")

// checkNewPath returns an error if path exists or cannot be used.
func checkNewPath(path string) error {
	switch _, err := os.Lstat(path); {
	case path == "-":
		return errStandardOutput
	case err == nil:
		return usagef("%s already exists; refusing to overwrite it", path)
	case !errors.Is(err, os.ErrNotExist):
		return usagef("%s", err)
	}
	return nil
}

// tempFileError explains why the temporary .part file cannot be created.
func tempFileError(err error) error {
	if errors.Is(err, os.ErrExist) {
		return usagef("%s: another backup may be running; if not, delete the file", err)
	}
	return usagef("%s", err)
}

// previewBackup is the dry run of saveBackup. Unlike post, it waits while a large store is measured.
func previewBackup(ctx context.Context, c *call) error {
	values := c.values("store")
	values.Set("dry-run", "true")
	body, err := c.stream(ctx, http.MethodPost, "/backup", values)
	if err != nil {
		return err
	}
	defer body.Close()
	var e adminapi.Effect
	if json.NewDecoder(io.LimitReader(body, maxResponseBytes)).Decode(&e) != nil || e.Text == "" {
		return c.notAdminError("/backup")
	}
	return c.printEffect(e)
}

// openDownload sends a command whose response is binary. The caller must close the result.
func (c *client) openDownload(ctx context.Context, path string, values url.Values) (*stream, error) {
	body, err := c.stream(ctx, http.MethodPost, path, values)
	if err == nil && body.header.Get("Content-Type") != "application/octet-stream" {
		body.Close()
		return nil, c.notAdminError(path)
	}
	return body, err
}

func download(ctx context.Context, c *call, w io.Writer) (int64, error) {
	body, err := c.openDownload(ctx, "/backup", c.values("store"))
	if err != nil {
		return 0, err
	}
	defer body.Close()
	n, err := io.Copy(w, body)
	if err != nil {
		err = fmt.Errorf("the backup is truncated: %w", err)
	}
	return n, err
}
