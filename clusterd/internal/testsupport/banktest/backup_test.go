package banktest

import (
	"bytes"
	"context"
	"path/filepath"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/internal/operations/clusterbackup"
	"github.com/pando-go/pando/clusterd/internal/testsupport/bank"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// This file has the backup and the restore of TestRandomizedScenarios.

// savedBackup is a cluster backup, and what it must contain.
type savedBackup struct {
	stream bytes.Buffer
	books  bank.Mark
	cards  bank.CardSet
}

// backUp takes a backup under load. It is never called during a fault of the application, whose fatal work a
// restore would repeat.
func (s *scenario) backUp(agent *backup.Agent) error {
	ctx, cancel := context.WithTimeout(s.T.Context(), time.Minute)
	defer cancel()
	saved := &savedBackup{books: s.books.Mark(), cards: s.cards.Known()}
	s.logf("a backup begins")
	err := agent.Stream(ctx, &saved.stream)
	if s.logf("the backup has ended: %v", err); err == nil {
		saved.cards = s.cards.UnchangedSince(saved.cards)
		s.saved = saved
	}
	return err
}

// tryBackupAfter takes a backup while a fault strikes.
func (s *scenario) tryBackupAfter(delay time.Duration) (wait func()) {
	agent := s.agents[s.anyNode()]
	var running sync.WaitGroup
	running.Go(func() {
		time.Sleep(delay)
		_ = s.backUp(agent) // a later step tries again
	})
	return running.Wait
}

// restore replaces all disks. Some get the backup, and the others stay empty.
func (s *scenario) restore() {
	dir := s.T.TempDir()
	_, err := backup.Save(s.T.Context(), &s.saved.stream, dir, backup.SaveOptions{})
	s.must(err)
	file, err := datadir.OpenCopy(filepath.Join(dir, clusterbackup.EntitiesFile))
	s.must(err)
	defer file.Close()
	for i := 1; i <= s.nodes; i++ {
		s.Kill(i)
		s.replaceDisk(i)
	}
	var into []store.Store
	for _, i := range s.rnd.Perm(s.nodes)[:s.anyNode()] {
		s.logf("node %d is restored", i+1)
		into = append(into, s.disks[i+1].Memory)
	}
	s.must(durable.Restore(s.T.Context(), into, []store.Store{file}, nil))
	s.books.RollBack(s.saved.books)
	s.cards.RollBack(s.saved.cards)
	s.cooldown = time.Time{}
	for i := 1; i <= s.nodes; i++ {
		s.restart(i)
	}
	s.awaitHealthy()
}
