package entity_test

import (
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// reportProgram describes a journal whose events "wrote" are projected.
type reportProgram struct {
	second        []string // the name and aliases of another event, if there is one
	handlesSecond bool
	states        int // the version of the projected states; 0 if they are not projected
}

func (p reportProgram) deploy(s *shard) {
	opts := []entity.KindOption{entity.KeepFullHistory()}
	if p.states > 1 {
		opts = append(opts, entity.Version(p.states), entity.ReadVersion(1, func(from, to *account) { *to = *from }))
	}
	j, r := newJournal(opts...), new(recorder)
	sources := []entity.Source[*entity.Attempt]{r.events(j)}
	if p.second != nil {
		event := entity.NewEvent[string](j.kind, p.second[0], p.second[1:]...)
		if p.handlesSecond {
			sources = append(sources, r.events(journal{wrote: event}))
		}
	}
	if p.states > 0 {
		sources = append(sources, r.states(j))
	}
	s.restart(0, j.with(report.Handle(sources...))...)
	j.write(&s.user, "a", "text")
	s.must(report.WaitAll(s.soon(), s))
}

// missed returns what the node's warning says that the projection lacks.
func (s *shard) missed() (text string) {
	for _, f := range health.Findings(s.System()) {
		_, what, _ := strings.Cut(f.Text, "may lack ")
		text += what
	}
	return text
}

func TestProjectionReportsWhatItHasMissed(t *testing.T) {
	ignores, handles := reportProgram{second: []string{"read"}}, reportProgram{second: []string{"read"}, handlesSecond: true}
	renames := reportProgram{second: []string{"seen", "read"}, handlesSecond: true}
	for _, c := range []struct {
		name     string
		programs []reportProgram
		want     string
	}{
		{"same program", []reportProgram{{states: 1}, {states: 1}}, ""},
		{"new event with its handler", []reportProgram{{}, handles, {}, handles}, ""},
		{"renamed event", []reportProgram{handles, renames}, ""},
		{"removed handler", []reportProgram{handles, ignores, handles, ignores}, ""},
		{"handler of an existing event", []reportProgram{ignores, handles}, "earlier events journal.read"},
		{"handler that returns", []reportProgram{handles, ignores, handles, renames}, "earlier events journal.seen"},
		{"added states", []reportProgram{{}, {states: 1}}, "unchanged states of journal as version 1"},
		{"new version", []reportProgram{{states: 1}, {states: 2}}, "unchanged states of journal as version 2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			onShard(t, func(s *shard) {
				for _, p := range c.programs {
					p.deploy(s)
				}
				equal(s, "missed", s.missed(), c.want)
				s.must(report.Rebuild(s.Context(), s, entity.RebuildOptions{}))
				s.wantFindings("")
				s.move()
				s.wantFindings("")
			})
		})
	}
}

func TestProjectionWarnsOfMissedRecordsForADay(t *testing.T) {
	onShard(t, func(s *shard) {
		reportProgram{}.deploy(s)
		for _, want := range []string{"projection_incomplete", ""} {
			reportProgram{states: 1}.deploy(s)
			advance(13 * time.Hour)
			s.wantFindings(want)
		}
	})
}
