package raft

import (
	"log/slog"
	"sync"
	"sync/atomic"
	"time"
)

const loadReportInterval = 3 * time.Second

// loadProgress logs periodically while a starting node reads its store.
type loadProgress struct {
	loaded, total atomic.Int64 // shards; total is 0 while the logs are read
	stopped       chan struct{}
	running       sync.WaitGroup
}

func startLoadProgress(log *slog.Logger) *loadProgress {
	p := &loadProgress{stopped: make(chan struct{})}
	p.running.Go(func() {
		for {
			select {
			case <-p.stopped:
				return
			case <-time.After(loadReportInterval):
			}
			if total := p.total.Load(); total == 0 {
				log.Info("reading the logs of shards")
			} else {
				log.Info("loading shards", "loaded", p.loaded.Load(), "total", total)
			}
		}
	})
	return p
}

func (p *loadProgress) set(loaded, total int) {
	p.loaded.Store(int64(loaded))
	p.total.Store(int64(total))
}

func (p *loadProgress) stop() {
	close(p.stopped)
	p.running.Wait()
}
