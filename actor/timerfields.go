package actor

import (
	"fmt"
	"reflect"
	"slices"
	"sync"
)

// A Timer in the State of a sharding.Movable is restored, and then stops the timer that has moved. One in another
// field is not, so a timer that only such a field holds must not move: the program could no longer stop it.

// place is the part of a behavior that a value is in.
type place uint8

const (
	inBehavior  place = iota // the behavior itself, or something that it embeds
	inState                  // the encoded part of a Movable's State
	besideState              // any other field
)

// isState reports whether f is the State of a sharding.Movable.
func isState(f reflect.StructField) bool { return f.Tag.Get("pando") == "state" }

// embedsState reports whether t points to a struct that has a State.
func embedsState(t reflect.Type) bool {
	return t.Kind() == reflect.Pointer && t.Elem().Kind() == reflect.Struct && slices.ContainsFunc(reflect.VisibleFields(t.Elem()), isState)
}

// field returns the place of a field of a struct that is at p.
func (p place) field(f reflect.StructField) place {
	embedded := f.Anonymous && f.Type.Kind() == reflect.Struct
	switch {
	case p == inBehavior && isState(f), p == inState && f.Tag.Get("json") != "-" && (f.IsExported() || embedded):
		return inState
	case p == inBehavior && f.Type != timerType && (embedded || f.Anonymous && embedsState(f.Type)):
		return inBehavior
	}
	return besideState
}

var timerType = reflect.TypeFor[Timer]()

// timerSearch is a search for the Timers at the place wanted, in a value of a type at some place.
type timerSearch struct {
	typ        reflect.Type
	at, wanted place
}

// fruitfulSearches caches timerSearch.mayFind.
var fruitfulSearches sync.Map

// mayFind reports whether the type can hold such a Timer.
func (s timerSearch) mayFind() bool {
	may, ok := fruitfulSearches.Load(s)
	if !ok {
		may, _ = fruitfulSearches.LoadOrStore(s, s.reaches(map[timerSearch]bool{}))
	}
	return may.(bool)
}

func (s timerSearch) reaches(seen map[timerSearch]bool) bool {
	if s.typ == timerType || seen[s] {
		return s.typ == timerType && s.at == s.wanted
	}
	seen[s] = true
	inner := func(t reflect.Type, at place) bool { return timerSearch{t, at, s.wanted}.reaches(seen) }
	switch s.typ.Kind() {
	case reflect.Pointer: // other structs may be shared with other goroutines, such as a service
		to := s.typ.Elem()
		return (s.at != besideState || to == timerType || to.Kind() != reflect.Struct) && inner(to, s.at)
	case reflect.Map:
		return inner(s.typ.Key(), besideState) || inner(s.typ.Elem(), s.at)
	case reflect.Slice, reflect.Array:
		return inner(s.typ.Elem(), s.at)
	case reflect.Struct:
		for f := range s.typ.Fields() {
			if inner(f.Type, s.at.field(f)) {
				return true
			}
		}
	}
	return false
}

// timerFinder passes the Timers at one place in a behavior to found.
type timerFinder struct {
	wanted place
	found  func(*timer, fieldName)
	seen   map[reference]bool // a state may have cycles
	queue  []placedValue      // pointers, maps and slices, so that a long chain needs no stack
	steps  int
}

type placedValue struct {
	value reflect.Value
	at    place
	in    fieldName
}

// fieldName names the outermost field beside State that a value is in.
type fieldName struct {
	of   reflect.Type
	name string
}

// reference identifies a pointer, map or slice.
type reference struct {
	search  timerSearch
	address uintptr
	length  int
}

// findTimers returns how many values it has visited.
func findTimers(behavior any, wanted place, found func(*timer, fieldName)) (steps int) {
	f := timerFinder{wanted: wanted, found: found}
	f.walk(reflect.ValueOf(behavior), inBehavior, fieldName{})
	for i := 0; i < len(f.queue); i++ {
		f.walkParts(f.queue[i].value, f.queue[i].at, f.queue[i].in)
	}
	return f.steps
}

func (f *timerFinder) walk(v reflect.Value, at place, in fieldName) {
	if !v.IsValid() || !(timerSearch{v.Type(), at, f.wanted}).mayFind() {
		return
	}
	if k := v.Kind(); k == reflect.Struct || k == reflect.Array {
		f.walkParts(v, at, in)
	} else if f.isFirstVisit(v, at) {
		f.queue = append(f.queue, placedValue{v, at, in})
	}
}

func (f *timerFinder) walkParts(v reflect.Value, at place, in fieldName) {
	f.steps++
	switch v.Kind() {
	case reflect.Pointer:
		f.walk(v.Elem(), at, in)
	case reflect.Slice, reflect.Array, reflect.Map:
		for key, element := range v.Seq2() { // order: timers are independent
			f.walk(key, besideState, in)
			f.walk(element, at, in)
		}
	case reflect.Struct:
		if v.Type() == timerType {
			if t := (*timer)(v.Field(0).UnsafePointer()); t != nil { // Interface would refuse an unexported field
				f.found(t, in)
			}
			return
		}
		for field, value := range v.Fields() {
			if at != besideState {
				in = fieldName{v.Type(), field.Name}
			}
			f.walk(value, at.field(field), in)
		}
	}
}

func (f *timerFinder) isFirstVisit(v reflect.Value, at place) bool {
	r := reference{search: timerSearch{v.Type(), at, f.wanted}, address: v.Pointer()}
	if v.Kind() == reflect.Slice {
		r.length = v.Len()
	}
	if f.seen == nil {
		f.seen = map[reference]bool{}
	}
	first := !f.seen[r]
	f.seen[r] = true
	return first
}

// strayTimers returns the timers that an entity holds only beside its State, and how many values it has visited.
func strayTimers(entity timerMover) (stray map[*timer]fieldName, steps int) {
	owner, installed := entity.Behaviors()
	for _, behavior := range [...]any{owner, installed} {
		steps += findTimers(behavior, besideState, func(t *timer, in fieldName) {
			if t = t.current(); !t.isStopped() {
				if stray == nil {
					stray = map[*timer]fieldName{}
				}
				stray[t] = in
			}
		})
	}
	if stray != nil {
		steps += findTimers(owner, inState, func(t *timer, _ fieldName) { delete(stray, t.current()) })
	}
	return stray, steps
}

func (n fieldName) obstacle() string {
	return fmt.Sprintf("the actor.Timer in %v.%s does not move; keep it in the State of a Movable, or renew the timer in Started", n.of, n.name)
}

// stepsPerCheck bounds the average cost of checkTimerFields. An entity with many Timers skips some checks.
const stepsPerCheck = 32

// checkTimerFields panics if a handler of a Movable has set a timer that would be lost in a move, because it is stray.
// It precedes the handler's reply, so that the caller gets the failure, and follows the handler.
func (c *core) checkTimerFields(handlerHasReturned bool) {
	if c.x != nil && c.x.timers != nil && c.x.timers.unchecked != nil {
		c.x.timers.refuseStray(handlerHasReturned)
	}
}

// afterHandler is checkTimerFields for a handler that has returned err. It returns that.
func (c *core) afterHandler(err error) error {
	if err == nil {
		c.checkTimerFields(true)
	}
	return err
}

func (s *timers) refuseStray(handlerHasReturned bool) {
	entity := s.unchecked
	if handlerHasReturned {
		s.unchecked = nil
	}
	if s.skippedChecks > 0 {
		s.skippedChecks--
		return
	}
	stray, steps := strayTimers(entity)
	s.skippedChecks = steps / stepsPerCheck
	for t, in := range stray { // order: any of them is enough
		if t.owner != s || !t.mustMove {
			continue
		}
		if owner, _ := entity.Behaviors(); embedsState(reflect.TypeOf(owner)) {
			t.stop()
			panic(fmt.Errorf("actor: the timer could not move with the entity: %s", in.obstacle()))
		}
	}
}
