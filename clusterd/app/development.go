package app

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck"
	"github.com/pando-go/pando/clusterd/store/datadir"
	"github.com/pando-go/pando/remote/wholefile"
)

const accessFileName = "pando-dev.json"

// accessFile tells clients how to reach a development node. It outlives the node, so that clients and an open
// admin page keep their credentials when the node restarts.
type accessFile struct {
	Address string `json:"address"`
	Secret  string `json:"secret"`
	Token   string `json:"token"`
}

func readAccessFile(dir string) (access accessFile, _ error) {
	content, err := os.ReadFile(filepath.Join(dir, accessFileName))
	if err != nil {
		return access, err
	}
	err = json.Unmarshal(content, &access)
	return access, err
}

func (a accessFile) write(dir string) error {
	content, err := json.Marshal(a)
	if err != nil {
		return err
	}
	return wholefile.Write(filepath.Join(dir, accessFileName), content, 0o600)
}

// startDevelopment also gives the admin service a token if it has none.
func (c *Config) startDevelopment(ctx context.Context) (*clusterd.Node, error) {
	if err := checkDevelopmentStore(c.Dir); err != nil {
		return nil, err
	}
	access, _ := readAccessFile(c.Dir) // a missing or damaged file is replaced
	access.Secret, access.Token = cmp.Or(access.Secret, rand.Text()), cmp.Or(access.Token, rand.Text())
	c.Cluster.JoinSecrets, c.Admin.Token = []string{access.Secret}, cmp.Or(c.Admin.Token, access.Token)
	c.Cluster = c.Cluster.ForDevelopment()
	c.Embedded.Expect = 1
	node, err := c.startEmbedded(ctx)
	if err != nil {
		return nil, err
	}
	access.Address = node.System().Address()
	if err := access.write(c.Dir); err != nil {
		return nil, errors.Join(err, node.Close())
	}
	fmt.Fprint(os.Stderr, c.banner(access))
	return node, nil
}

// runUntilConflict runs a development node, and stops it if the program cannot read the stored values. Calls
// would otherwise wait for another version of the program, which never comes.
func (c *Config) runUntilConflict(ctx context.Context, node *clusterd.Node) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	result := make(chan error, 1)
	go func() { result <- node.Run(ctx) }()
	select {
	case err := <-result:
		return err
	case reason := <-typecheck.Of(node.System()).Conflict():
		stop()
		err := fmt.Errorf("this program cannot read the stored entities: %s\nto start again without them, delete the directory %s", reason, c.absoluteDir())
		return errors.Join(err, <-result)
	}
}

// checkDevelopmentStore refuses the directory of a cluster's member, without writing to it.
func checkDevelopmentStore(dir string) error {
	data, err := datadir.OpenCopy(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	defer data.Close()
	shared, err := layout.NamesOtherMembers(data)
	if shared {
		return fmt.Errorf("the directory %s belongs to a cluster with other members, which a development node could harm; "+
			"set %s and %s to run it as a member, or restore a backup into a new directory", dir, envSeeds, envDir)
	}
	return err
}

// banner shows only a generated token, because any other may also be that of a production cluster.
func (c *Config) banner(access accessFile) string {
	text := fmt.Sprintf("%s is running as a development node, in the directory %s\n", c.Cluster.Name, c.Dir)
	if c.HTTP != nil {
		text += fmt.Sprintf("  service:    http://%s\n", localAddress(c.HTTPAddress))
	}
	scheme, admin := "http", localAddress(c.AdminAddress)
	if c.Admin.TLS != nil {
		scheme = "https"
	}
	text += fmt.Sprintf("  admin page: %s://%s/", scheme, admin)
	if c.Admin.Token == access.Token {
		text += fmt.Sprintf("#token=%s\n  pandoctl:   export %s=%[1]s", access.Token, envToken)
		if admin != defaultAdminAddress {
			text += fmt.Sprintf(" %s=%s", envAdmin, admin)
		}
	}
	return text + "\n"
}
