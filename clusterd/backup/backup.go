package backup

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// Service identifies the service whose data a backup holds. Its value is a name for messages.
type Service string

// The services that store data.
const (
	Durable    Service = "durable entities"
	Ring       Service = "the ring"
	Replicated Service = "replicated data"
)

// Set is the verified backups of one service, from one or more nodes of a cluster.
type Set struct {
	service Service
	files   []store.Store
	losses  []string
	fill    func(ctx context.Context, into []store.Store, progress func(done, all int)) error
}

// Open opens and verifies backup files, or the directories of stopped nodes, without changing them.
// Replicated data is restored node by node, so its set has exactly one path.
//
// If progress is not nil, it is called while the shards of entities or the ranges of a ring are verified.
func Open(ctx context.Context, paths []string, progress func(done, all int)) (*Set, error) {
	s := new(Set)
	err := s.openFiles(paths)
	switch {
	case err != nil:
		err = invalidError{err}
	case s.service == Ring:
		err = s.planRing(ctx, progress)
	case s.service == Replicated:
		err = s.planReplicated()
	default:
		err = s.planDurable(ctx, progress)
	}
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// Service returns the service that the backups belong to.
func (s *Set) Service() Service { return s.service }

// Loss describes the data that may be missing because too few nodes were backed up. It returns ""
// if the set has every write that was acknowledged at quorum before the backups began. It is always
// "" for replicated data, which the restored nodes merge.
func (s *Set) Loss() string { return strings.Join(s.losses, "; ") }

// Close closes the backups.
func (s *Set) Close() error { return closeAll(s.files) }

func (s *Set) openFiles(paths []string) error {
	if len(paths) == 0 {
		return errors.New("no backup was given")
	}
	for i, path := range paths {
		file, err := datadir.OpenCopy(path)
		if err != nil {
			return err
		}
		s.files = append(s.files, storeformat.File{Store: file, Path: path})
		service := serviceOf(file)
		if i > 0 && service != s.service {
			return fmt.Errorf("%s has %s, and %s has %s: restore each service into its own directory", paths[0], s.service, path, service)
		}
		s.service = service
	}
	return nil
}

func serviceOf(s store.Store) Service {
	switch {
	case ring.IsStore(s):
		return Ring
	case storeformat.Replicated.Owns(s):
		return Replicated
	}
	return Durable
}

func (s *Set) planDurable(ctx context.Context, progress func(done, all int)) error {
	uncertain, err := layout.Verify(ctx, s.files, progress)
	s.addLoss("the last changes may be missing: %d shards have backups from too few nodes", uncertain)
	s.fill = func(ctx context.Context, into []store.Store, progress func(done, all int)) error {
		return layout.Restore(ctx, into, s.files, progress)
	}
	return err
}

func (s *Set) planRing(ctx context.Context, progress func(done, all int)) error {
	b, err := ring.ReadBackup(ctx, s.files, progress)
	if err != nil {
		return err
	}
	s.addLoss("the keys of %d ranges are in none of the backups", b.Lost)
	s.addLoss("changes may be missing: %d ranges have undamaged backups from too few nodes", b.Uncertain)
	b.AcceptLoss = true // Restore decides that for all services
	s.fill = b.Restore
	return nil
}

func (s *Set) planReplicated() error {
	if len(s.files) > 1 {
		return errMergeReplicated
	}
	if err := tables.CheckCopy(s.files[0]); err != nil {
		return storeformat.CopyError(s.files, 0, err)
	}
	s.fill = func(ctx context.Context, into []store.Store, _ func(done, all int)) error {
		return tables.Restore(ctx, into[0], s.files[0])
	}
	return nil
}

func (s *Set) addLoss(format string, count int) {
	if count > 0 {
		s.losses = append(s.losses, fmt.Sprintf(format, count))
	}
}

func closeAll(stores []store.Store) (err error) {
	for _, s := range stores {
		err = errors.Join(err, s.Close())
	}
	return err
}
