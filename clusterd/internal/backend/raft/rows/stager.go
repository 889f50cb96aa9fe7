package rows

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/store"
)

// Stager turns the parts of a snapshot into a new generation. It does no I/O, and keeps only the resident rows
// in memory. It is not safe for concurrent use.
type Stager struct {
	partReader
	cfg      Config
	resident residentDecoder
}

// NewStager returns a stager for a generation that has no rows.
func NewStager(cfg Config) *Stager {
	return &Stager{shard: cfg.Shard, cfg: cfg}
}

// Add verifies the next part, and returns the operations that store it. A part that is corrupted or out of
// order has no effect.
func (s *Stager) Add(part []byte) (ops []store.Op, err error) {
	target := s.cfg.stored()
	err = s.read(part, func(k key, value []byte) error {
		ops = append(ops, target.write(k, value))
		if k < endOfResident {
			return s.resident.add(k, value)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("shard %d: %w", s.shard, err)
	}
	return ops, nil
}

// Shard returns the staged shard after the last part. It must not be read until all operations are written.
func (s *Stager) Shard() (*Shard, error) {
	if !s.at.Done {
		return nil, fmt.Errorf("shard %d ends after %d rows, before its last part", s.shard, s.at.Rows)
	}
	return restore(s.cfg, &s.resident)
}
