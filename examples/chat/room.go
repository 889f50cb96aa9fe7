package main

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/examples/chat/chatpb"
)

// Room is the kind of the actors that hold a room's lines. The cluster runs
// each room once, on a node of its choice; any node reaches it by name.
var Room = actor.NewKind("room", func(id string) actor.Behavior[chatpb.Command] { return newRoom(id) })

const (
	recoveryWindow = time.Second     // how long a new room waits for its sessions' history
	sessionTimeout = 7 * time.Second // a session that does not rejoin within it is dropped
	unusedTime     = time.Minute     // a room of this age stops if it has neither users nor lines
	roomTick       = time.Second
	announceEvery  = 4 // ticks
	maxAuthors     = 4096
	maxRoomQueue   = 8192 // messages that may wait for one room
	presenceBurst  = 256  // Presence messages in one tick after which changes wait for the next
)

// sessionRef is the part of a session's [actor.Ref] that a room uses.
type sessionRef interface{ Tell(chatpb.Notice) }

// room orders the lines of one room and tells each to every session.
//
// Sequence numbers survive moves and crashes. A planned move carries the whole state (room is a
// sharding.Mover). After a crash the sessions restore it; see recover.
type room struct {
	name         string
	incarnation  uint64   // identifies this history; taken from the clock, so later is greater
	from, base   uint64   // it continues from line base of incarnation from; 0 = began empty
	dropped      []uint64 // incarnations that nextIncarnation has replaced
	seq          uint64   // newest line
	written      bool     // it has accepted a new line, which ends recovery
	open         bool     // it accepts lines
	started      time.Time
	history      history
	participants map[string]*participant // by session
	authors      map[string]lastLine     // to detect duplicate lines
	users        roster
	timer        actor.Timer // see startTicking and rest
	ticking      bool
	ticks        int
	announced    int  // the number of users that the lobby was last told
	presenceSent int  // Presence messages since the last tick
	presenceDue  bool // a change waits for the next tick
}

// participant is one session in the room.
type participant struct {
	user string
	to   sessionRef
	seen time.Time
}

// lastLine is the newest line of an author.
type lastLine struct{ number, seq uint64 }

func newRoom(name string) *room {
	return &room{name: name, participants: map[string]*participant{}, authors: map[string]lastLine{}}
}

// Started opens the recovery window. It runs after Restore.
func (r *room) Started(c *actor.Context[chatpb.Command]) error {
	now := time.Now()
	r.begin(now)
	for session, s := range r.participants { // after a move: the refs need this node's system
		to, err := actor.ParseRef[chatpb.Notice](c.System(), session)
		if err != nil {
			return fmt.Errorf("restored session: %w", err)
		}
		s.to = to
	}
	r.startTicking(c)
	return nil
}

func (r *room) begin(now time.Time) {
	r.started = now
	if r.incarnation == 0 {
		r.incarnation = uint64(now.UnixNano())
	}
	for _, s := range r.participants {
		s.seen = now
	}
}

// Receive answers every ask at once and never blocks.
func (r *room) Receive(c *actor.Context[chatpb.Command], m chatpb.Command) error {
	switch m := m.(type) {
	case *chatpb.Join:
		if err := r.watchAndAdmit(c, m); err != nil {
			return err
		}
		c.Reply(r.joinReply(m))
	case *chatpb.History:
		if err := r.watchAndAdmit(c, m.GetJoin()); err != nil {
			return err
		}
		r.recover(m, time.Now())
		c.Reply(r.joinReply(m.GetJoin()))
	case *chatpb.Say:
		c.Reply(r.say(m, time.Now()))
	case *chatpb.Leave:
		r.leave(m.GetSession())
	case *chatpb.Tick:
		r.tick(time.Now())
		r.announce(c.System())
		if len(r.participants) == 0 {
			r.rest(c)
		}
	}
	return nil
}

func (r *room) startTicking(c *actor.Context[chatpb.Command]) {
	if !r.ticking {
		r.timer.Stop()
		r.timer, r.ticking = c.Every(roomTick, &chatpb.Tick{}), true
	}
}

// rest stops the ticks of a room without users, so that it uses no CPU. A room without lines stops
// altogether once it is old enough.
func (r *room) rest(c *actor.Context[chatpb.Command]) {
	r.timer.Stop()
	r.ticking = false
	if r.seq > 0 {
		return
	}
	if left := unusedTime - time.Since(r.started); left > 0 {
		r.timer = c.After(left, &chatpb.Tick{})
	} else {
		c.Stop() // nothing is lost, and the next session starts it again
	}
}

// Terminated removes a session that stopped or whose node is gone.
func (r *room) Terminated(_ *actor.Context[chatpb.Command], who actor.Gone) error {
	r.leave(who.Ref)
	return nil
}

// watchAndAdmit watches a session and adds it to the room, or renews its timeout.
func (r *room) watchAndAdmit(c *actor.Context[chatpb.Command], m *chatpb.Join) error {
	who, err := actor.ParseRef[chatpb.Notice](c.System(), m.GetSession())
	if err != nil {
		return fmt.Errorf("session: %w", err)
	}
	c.Watch(who)
	r.admit(m, who, time.Now())
	r.startTicking(c)
	return nil
}

func (r *room) admit(m *chatpb.Join, to sessionRef, now time.Time) {
	s, known := r.participants[m.GetSession()]
	if !known {
		s = &participant{user: m.GetUser()}
		r.participants[m.GetSession()] = s
		r.users.add(s.user)
	}
	s.to, s.seen = to, now
	if !known {
		r.participantsChanged()
	}
}

func (r *room) leave(session string) {
	if s, ok := r.participants[session]; ok {
		delete(r.participants, session)
		r.users.remove(s.user)
		r.participantsChanged()
	}
}

// joinReply builds the answer to a Join, with the lines that the session lacks.
func (r *room) joinReply(m *chatpb.Join) *chatpb.Joined {
	if m.GetIncarnation() > r.incarnation { // the room was at a node whose clock is ahead
		r.nextIncarnation(m.GetIncarnation())
	}
	a := &chatpb.Joined{
		Incarnation: r.incarnation, From: r.from, Base: r.base,
		Seq: r.seq, Oldest: r.history.oldest(), Settling: !r.open,
	}
	a.Users, a.Unlisted = r.users.list()
	switch inc, last := m.GetIncarnation(), m.GetLast(); {
	case inc == 0:
		a.Lines = r.history.newest(replayLines)
	case inc == r.incarnation && last <= r.seq, inc == r.from && last <= r.base:
		a.Lines = r.history.after(last)
	case r.canRecoverFrom(inc, last):
		a.WantHistory = true
	case inc == r.from:
		a.Reset_, a.Lines = true, r.history.after(r.base)
	default:
		a.Reset_, a.Base, a.Lines = true, 0, r.history.newest(replayLines)
	}
	return a
}

// canRecoverFrom reports whether a session's lines can still become the room's history. Until the
// room accepts a new line, the latest incarnation wins, and within it the highest seq.
func (r *room) canRecoverFrom(incarnation, last uint64) bool {
	if r.written || incarnation == r.incarnation || slices.Contains(r.dropped, incarnation) {
		return false
	}
	return incarnation > r.from || incarnation == r.from && last > r.seq
}

// recover adopts a session's lines as the room's history.
func (r *room) recover(m *chatpb.History, now time.Time) {
	inc, last := m.GetJoin().GetIncarnation(), m.GetJoin().GetLast()
	if !r.canRecoverFrom(inc, last) {
		return
	}
	if inc != r.from {
		r.dropHistory(now)
		r.from = inc
	}
	r.history.merge(m.GetLines())
	r.seq, r.base = last, last
	for _, l := range append(m.GetLines(), m.GetAcknowledged()) {
		r.recordAuthor(l)
	}
}

// dropHistory discards a recovered history in favour of a later one. It starts a new incarnation,
// so that sessions which saw the discarded lines notice.
func (r *room) dropHistory(now time.Time) {
	if r.from != 0 {
		r.nextIncarnation(uint64(now.UnixNano()))
	}
	r.history.reset(nil)
	r.seq, r.base = 0, 0
	clear(r.authors)
}

// nextIncarnation starts an incarnation greater than both the current one and least, because
// sessions ignore earlier incarnations.
func (r *room) nextIncarnation(least uint64) {
	r.dropped = append(r.dropped, r.incarnation)
	r.incarnation = max(r.incarnation, least) + 1
}

// say adds a line unless it is a duplicate.
func (r *room) say(m *chatpb.Say, now time.Time) *chatpb.Said {
	if !r.openIfDue(now) {
		return &chatpb.Said{Again: true}
	}
	if a, ok := r.authors[m.GetAuthor()]; ok && m.GetNumber() <= a.number {
		return &chatpb.Said{Seq: a.seq}
	}
	r.seq++
	r.written = true
	l := &chatpb.Line{
		Seq: r.seq, Incarnation: r.incarnation,
		User: m.GetUser(), Text: m.GetText(),
		Author: m.GetAuthor(), Number: m.GetNumber(),
		At: now.UnixMilli(),
	}
	r.history.add(l)
	r.recordAuthor(l)
	r.broadcast(l)
	return &chatpb.Said{Seq: l.Seq}
}

// recordAuthor records l as its author's newest line. Above maxAuthors it evicts the author who has
// been silent longest.
func (r *room) recordAuthor(l *chatpb.Line) {
	if l.GetAuthor() == "" || l.GetNumber() < r.authors[l.GetAuthor()].number {
		return
	}
	r.authors[l.GetAuthor()] = lastLine{number: l.GetNumber(), seq: l.GetSeq()}
	if len(r.authors) <= maxAuthors {
		return
	}
	oldest, seq := "", uint64(0)
	for author, a := range r.authors {
		if oldest == "" || a.seq < seq {
			oldest, seq = author, a.seq
		}
	}
	delete(r.authors, oldest)
}

// openIfDue opens the room once the recovery window has passed, and reports whether it is open.
func (r *room) openIfDue(now time.Time) bool {
	if !r.open && now.Sub(r.started) >= recoveryWindow {
		r.open = true
		r.broadcastPresence() // carries seq, so sessions that are behind catch up
	}
	return r.open
}

func (r *room) tick(now time.Time) {
	r.openIfDue(now)
	r.presenceSent = 0
	for session, s := range r.participants {
		if now.Sub(s.seen) > sessionTimeout {
			delete(r.participants, session)
			r.users.remove(s.user)
			r.presenceDue = true
		}
	}
	if r.presenceDue {
		r.broadcastPresence()
	}
	r.ticks++
}

// announce tells the lobby the number of users when it has changed, and every few ticks while there
// are any.
func (r *room) announce(sys *actor.System) {
	users := r.users.count()
	if users == r.announced && (users == 0 || r.ticks%announceEvery != 0) {
		return
	}
	r.announced = users
	actor.EntityRef[chatpb.LobbyCommand](sys, Lobby.Name, lobbyID).Tell(&chatpb.Announce{
		Room: &chatpb.Room{Name: r.name, Users: uint32(users), Seq: r.seq},
	})
}

// participantsChanged tells the sessions, at once or with the next tick. Without that limit, n joins
// would send n lists to each of n sessions.
func (r *room) participantsChanged() {
	r.presenceDue = true
	if r.presenceSent < presenceBurst {
		r.broadcastPresence()
	}
}

func (r *room) broadcastPresence() {
	r.presenceDue = false
	r.presenceSent += len(r.participants)
	users, unlisted := r.users.list()
	r.broadcast(&chatpb.Presence{Users: users, Unlisted: unlisted, Incarnation: r.incarnation, Seq: r.seq})
}

// broadcast sends a message to every session. Messages from one room arrive in order, and a lost
// line shows as a gap in seq.
func (r *room) broadcast(n chatpb.Notice) {
	for _, s := range r.participants {
		if s.to != nil {
			s.to.Tell(n)
		}
	}
}

// Snapshot returns the state that moves with the room in a planned hand-off.
func (r *room) Snapshot() (proto.Message, error) {
	s := &chatpb.RoomState{
		Incarnation: r.incarnation, Seq: r.seq, Lines: r.history.lines,
		From: r.from, Base: r.base, Open: r.open, Written: r.written,
	}
	for _, session := range slices.Sorted(maps.Keys(r.participants)) {
		s.Seats = append(s.Seats, &chatpb.Seat{Session: session, User: r.participants[session].user})
	}
	for _, author := range slices.Sorted(maps.Keys(r.authors)) {
		a := r.authors[author]
		s.Authors = append(s.Authors, &chatpb.Authored{Author: author, Number: a.number, Seq: a.seq})
	}
	return s, nil
}

// Restore takes the state over on the new node, before the first message.
func (r *room) Restore(m proto.Message) error {
	s, ok := m.(*chatpb.RoomState)
	if !ok {
		return fmt.Errorf("restore room %s: got %T, want *chatpb.RoomState", r.name, m)
	}
	r.incarnation, r.seq, r.from, r.base = s.GetIncarnation(), s.GetSeq(), s.GetFrom(), s.GetBase()
	r.open, r.written = s.GetOpen(), s.GetWritten()
	r.history.reset(s.GetLines())
	for _, p := range s.GetSeats() {
		r.participants[p.GetSession()] = &participant{user: p.GetUser()}
		r.users.add(p.GetUser())
	}
	for _, a := range s.GetAuthors() {
		r.authors[a.GetAuthor()] = lastLine{number: a.GetNumber(), seq: a.GetSeq()}
	}
	return nil
}
