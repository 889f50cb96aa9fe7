package main

import "slices"

// maxListedUsers bounds the list that each session receives. With whole lists, the cost of a room
// would grow with the square of its users.
const maxListedUsers = 50

// roster holds the names of a room's users. A name may have several sessions. The zero value is empty.
type roster struct {
	names    []string       // sorted
	sessions map[string]int // by name
	listed   []string       // cache of list, or nil. Messages share it, so it is never modified
}

func (r *roster) add(name string) {
	if r.sessions == nil {
		r.sessions = map[string]int{}
	}
	r.sessions[name]++
	if i, found := slices.BinarySearch(r.names, name); !found {
		r.names, r.listed = slices.Insert(r.names, i, name), nil
	}
}

func (r *roster) remove(name string) {
	r.sessions[name]--
	if r.sessions[name] > 0 {
		return
	}
	delete(r.sessions, name)
	i, _ := slices.BinarySearch(r.names, name)
	r.names, r.listed = slices.Delete(r.names, i, i+1), nil
}

func (r *roster) count() int { return len(r.names) }

// list returns the first names, and the number of the others.
func (r *roster) list() (names []string, unlisted uint32) {
	if r.listed == nil {
		r.listed = slices.Clone(r.names[:min(len(r.names), maxListedUsers)])
	}
	return r.listed, uint32(len(r.names) - len(r.listed))
}
