package main

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// streamReply is the reply to CLUSTER BACKUP-ALL. The rest of the connection carries the backup.
const streamReply = "+STREAM"

// startBackupAgent lets the node take part in cluster backups. data may be nil.
func startBackupAgent(node *clusterd.Node, data datadir.Store) (*backup.Agent, error) {
	stores := datadir.Stores{}
	if data != nil {
		stores[""] = data
	}
	return backup.StartAgent(node, stores.Snapshots())
}

// backupAll implements CLUSTER BACKUP-ALL.
func (c *client) backupAll() {
	c.w.Raw([]byte(streamReply + "\r\n"))
	c.send()
	c.closing = true
	// The stream writes regularly, so it ends soon after the connection is closed.
	if err := c.srv.backups.Stream(context.Background(), &idleTimeoutConn{c.conn}); err != nil {
		c.srv.log.Warn("a backup was not completed", "to", c.from, "error", err)
	}
}

// saveCluster saves one moment of all slots in a directory, through the node at a client address.
func saveCluster(ctx context.Context, creds *credentials, address, dir string, log io.Writer) error {
	conn, in, _, err := request(ctx, creds, address, "CLUSTER BACKUP-ALL")
	if err != nil {
		return fmt.Errorf("ask %s for a backup: %w", address, err)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	_, err = backup.Save(ctx, in, dir, backup.SaveOptions{Progress: printSteps(log)})
	return err
}

// printSteps returns a callback that prints the current step at most once a second.
func printSteps(log io.Writer) func(backup.Progress) {
	printed := time.Now()
	return func(p backup.Progress) {
		if time.Since(printed) >= time.Second {
			printed = time.Now()
			say(log, "%s", p)
		}
	}
}
