package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

func purgeEntities(ctx context.Context, c *call) error {
	s, err := c.selection()
	if err != nil {
		return err
	}
	if s.id != "" {
		return post("/purge", "kind", "id")(ctx, c)
	}
	count, first, err := c.survey(ctx, s)
	if err != nil {
		return err
	}
	if count == 1 { // a second listing could find more, for which nobody was asked
		c.args = []string{s.kind, first[0]}
		return post("/purge", "kind", "id")(ctx, c)
	}
	if count > 1 {
		err = c.postPurge(ctx, s.kind, first, true) // the node may refuse the kind
	}
	if count > 1 && err == nil && !c.dry {
		count, err = c.purgeAll(ctx, s, count)
	}
	if err != nil {
		return err
	}
	return c.printEffect(adminapi.Effect{DryRun: c.dry, Text: s.describe(count) + " are purged"})
}

func (s selection) describe(count int) string {
	if s.prefix == "" {
		return fmt.Sprintf("all %d entities of the kind %s", count, s.kind)
	}
	return fmt.Sprintf("%d entities of the kind %s whose IDs begin with %q", count, s.kind, s.prefix)
}

// survey counts the selected entities, and returns the first ID if there is one.
func (c *call) survey(ctx context.Context, s selection) (count int, first []string, err error) {
	found := c.newCounter("entities found")
	err = c.eachPage(ctx, s, url.Values{}, func(page inspect.IDs) error {
		if found.count == 0 {
			first = page.IDs[:min(len(page.IDs), 1)]
		}
		found.add(len(page.IDs))
		return nil
	})
	return found.count, first, err
}

// purgeAll asks for confirmation, and returns the number of entities that it has purged.
func (c *call) purgeAll(ctx context.Context, s selection, expected int) (int, error) {
	if !c.flags.Bool("yes") {
		if err := c.confirm(ctx, "Purge "+s.describe(expected)+"? This cannot be undone."); err != nil {
			return 0, err
		}
	}
	purged := c.newCounter(fmt.Sprintf("of %d entities purged", expected))
	err := c.eachPage(ctx, s, url.Values{}, func(page inspect.IDs) error {
		for batch := range slices.Chunk(page.IDs, inspect.MaxPurgeIDs) {
			if err := c.postPurge(ctx, s.kind, batch, false); err != nil {
				return err
			}
			purged.add(len(batch))
		}
		return nil
	})
	if err != nil {
		err = fmt.Errorf("%w\nat least %d of %d entities were purged: run the command again", err, purged.count, expected)
	}
	return purged.count, err
}

func (c *call) postPurge(ctx context.Context, kind string, ids []string, dry bool) error {
	list, _ := json.Marshal(ids) // it cannot fail for strings
	var e adminapi.Effect
	_, err := c.fetchJSON(ctx, http.MethodPost, "/purge", url.Values{"kind": {kind}, "ids": {string(list)}, "dry-run": {strconv.FormatBool(dry)}}, &e)
	if err == nil && e.Text == "" {
		return c.notAdminError("/purge")
	}
	return err
}

// confirm returns nil if the operator answers a question with yes.
func (c *call) confirm(ctx context.Context, question string) error {
	fmt.Fprintf(c.errs, "%s [y/N] ", sanitize(question))
	answer := make(chan string, 1)
	go func() { // a read cannot be interrupted, so after Ctrl-C it ends with the process
		lines := bufio.NewScanner(c.in)
		lines.Scan()
		answer <- strings.ToLower(strings.TrimSpace(lines.Text()))
	}()
	select {
	case <-ctx.Done():
		return errInterrupted
	case text := <-answer:
		if text != "y" && text != "yes" {
			return errors.New("not confirmed, so nothing was changed; a script can pass -yes")
		}
		return nil
	}
}
