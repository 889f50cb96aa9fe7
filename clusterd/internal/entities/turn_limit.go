package entities

import (
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// This file reports limits that do not advance. Their waiting tasks are not in memory, so the limit's entity
// stands for all of them. While tasks wait, its timer gives it a turn each minute, also after a move.

// noteLimit records whether tasks wait for an entity of typed.LimitKind.
func (x *turnExecutor) noteLimit(a *activation) {
	key := delays.Key{Entity: a.key, Class: delays.Limit}
	s, waiting := typed.QueueOf(a.rec)
	if waiting <= 0 {
		x.run.delays.Forget(key)
		return
	}
	w := delays.Wait{Position: s.Admitted, For: "permits for " + health.CountOf(waiting, "task") + "; pandoctl entity pando.limit ID lists the holders"}
	kind, rest, _ := strings.Cut(a.key.ID, "/")
	method, _, _ := strings.Cut(rest, "/")
	if task := x.rt.host.kind(shardstate.TypedPrefix + kind).LimitedTask(method); task != nil {
		w.Patience = patienceWith(task)
	}
	x.run.delays.Wait(key, w, time.Now())
}
