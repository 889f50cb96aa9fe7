package banktest

import (
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

var semaphores = entity.Define[struct{ Running, Admitted, Last int }](typed.DeclaredName(typed.LimitKind))

// checkPermits runs after all tasks have ended. The entity of a limit exists only while it counts a task.
func (s *scenario) checkPermits() {
	s.Eventually("all permits are released", func() bool {
		for range semaphores.List(s.T.Context(), s.Node(1)) {
			return false
		}
		return true
	})
}
