// Package sharding places actors in the cluster. An entity is an actor named by
// a kind and an id; it runs on one node, its home, from the first message on,
// and every node reaches it by the same ref.
//
//	var Room = actor.NewKind("room", func(id string) actor.Behavior[*chatpb.Join] { return &room{} })
//
//	node, err := clusterd.Start(ctx, clusterd.Config{
//		…
//		Services: []clusterd.Service{sharding.Host(Room)},
//	})
//	go_ := sharding.Ref(node, Room, "go")
//	answer, err := actor.Ask[*chatpb.Joined](ctx, go_.With(&chatpb.Join{User: "ada"}))
//
// [Host] makes a node run entities of a kind; [Proxy] is for nodes that run
// none and still want refs to work. Either must be among the services that
// clusterd.Start installs: on a node without them a ref's messages are dead
// letters.
//
// # Homes
//
// An id has a slot ([slots.Of]). Ids with the same text between braces, {user7}.cart
// and {user7}.orders, share a slot; they move together.
// In each view one node plans the slots of the members that are Up and host the kind. It
// spreads them evenly to within one, by [WeightKey], and moves as few as possible. Kinds with the
// same hosts share homes, unless they differ in how many [Numbered] entities always run. The right
// to run a slot is a token, handed from node to node, so that two nodes with different views of the
// membership never run the same entity; clusterd/sharding/internal/placement/protocol.md has the
// protocol.
//
// When a node joins or leaves, or some nodes are much busier than others, slots
// move, by themselves and a few at a time. An entity finishes the message in
// hand and stops; if its behavior is a [Mover], its state goes along, else it
// starts afresh; what waited for it is forwarded in order. When a node is
// removed without leaving, its entities start afresh elsewhere.
//
// An entity that is slow to stop delays the others of its slot by a few seconds. They
// then continue on the old node until it has stopped, or move ahead of it if the node
// is leaving. A move also waits up to five seconds for work started with actor.Go.
//
// [Always] and [Singleton] keep entities running without a message; [Term] describes
// how to fence what they write outside the cluster. [DropExpiredAsks] and [MaxQueue] shed
// overload. [PassivateAfter] and [AtMost] end entities that
// nobody uses, [Remember] starts them at a new home unasked, [OnRole] hosts a kind on some nodes only,
// [Settings] sets the pace of moves. [Preview] says what would move, [Events]
// what does; [Table], [Locate] and [IDs] where everything is.
//
// Inside an entity, Context.Self names only its current actor on this node. Give others [Ref],
// which follows the entity when it moves.
//
// # Concurrency
//
// All functions may be called from any goroutine. The methods of a behavior,
// those of [Mover] among them, run on the entity's own. Tell never blocks: what
// cannot be delivered now waits, up to 16384 messages in a slot and 262144 on a
// node, for 10 seconds (3 if no member hosts the kind), and then is a dead
// letter that says why. Ref.Send waits for room there, and in the queue to the
// entity's node. Messages that wait for a slow entity to stop do not expire; their
// limits are 65536 per entity and 262144 per node.
//
// # Promises
//
// At any time at most one node can begin a message of an entity, also when the
// network is cut or a process is suspended: without its lease a node sets
// messages aside, in their order, and ends the contexts of handlers that run.
// Messages of one sender to one entity arrive in order, also while it moves. A
// planned move adds no loss and no repetition to the at-most-once of actors.
//
// # Not promised
//
// Memory does not survive a crash. Messages that are stashed, timers, and
// watches do not move. Where an old home leaves or is cut off while messages are
// under way through it, or the slot moves again before they have arrived, later ones
// may overtake them. A handler that began under the lease may end after it. The children
// of an entity do not pause without the lease: fence their writes too.
package sharding
