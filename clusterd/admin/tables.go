package admin

import (
	"fmt"
	"net/http"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/ring"
)

func (h *Handler) tables(r *http.Request) (any, error) {
	if err := h.requireToken(r); err != nil { // a name may contain a user's ID
		return nil, err
	}
	all := tables.Of(h.node)
	if all == nil {
		return nil, refuse(http.StatusNotFound, "this program has no replicated data: replicated.Host is not installed")
	}
	return append([]tables.TableStats{}, largest(all.Stats())...), nil
}

// largest folds the tables beyond maxListed into one row. The list is sorted by size.
func largest(list []tables.TableStats) []tables.TableStats {
	if len(list) <= maxListed {
		return list
	}
	rest := tables.TableStats{Type: "others", Name: fmt.Sprintf("%d smaller ones", len(list)-maxListed)}
	for _, t := range list[maxListed:] {
		rest.Keys, rest.Bytes = rest.Keys+t.Keys, rest.Bytes+t.Bytes
	}
	return append(list[:maxListed], rest)
}

func ringOf(n *clusterd.Node) *ring.Status {
	s, err := ring.StatusOf(n)
	if err != nil {
		return nil
	}
	return &s
}
