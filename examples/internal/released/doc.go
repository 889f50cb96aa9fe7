// Package released tests that this version keeps the promises of every release. api_test.go uses all
// names that any release has exported, and clusterd/protocluster/released_test.go does the same for that
// module. testdata/COMMIT holds what a release produced. Every release has:
//
//	flags.txt           the commands, flags and defaults of the programs
//	frames.txt          every protobuf message, with all fields set
//
// Releases since 4e52676e also have:
//
//	routes.txt          the admin service's routes, arguments, JSON keys and metrics
//	unfinalized.zip     three nodes' stores: durable states and events, the ring, replicated data
//	finalized.zip       the same after FinalizeUpgrade, with pending timers and sends
//	backup.zip          backups of the single nodes of such a cluster
//	queue.zip           a reliable.FileQueue
//	kv.zip, cql.zip     a sample's directory and backup, and its replies to a list of queries
//
// Releases since cdf0e026 also have:
//
//	typed-routes.txt    like routes.txt, for a node with typed entities
//	orders-routes.txt   the routes of the sample orders
//	typed-bolt.zip      like finalized.zip, plus typed states, idempotency keys, timers, pending and
//	                    parked sends, tasks, a job, histories and feeds
//	typed-pebble.zip    the same on Pebble
//	cluster-backup.zip  a backup of that whole cluster
//	postgres.sql        the same typed entities in PostgreSQL, with a projection into a table
//
// Releases since 92301c92 also have:
//
//	durablechat-routes.txt  the routes of that sample, in the formats of package entityhttp
//	types.json              a file of entitytest.CheckTypes
//
// Their finalized stores are in rows, and their backup.zip has typed entities. All their typed data also
// has maps, an index, held and awaited permits, the idempotency keys of users, a full history with its
// cursors, and the fields of the types.
//
// Releases since 28916f2e also have:
//
//	app.zip               the directories of a development node and a production node of package app
//	unfinished-purge.zip  the stores of nodes that were killed between the turns of a purge
//
// All their typed data also has purged entities, a reused ID, and the types of the fields.
//
// Releases since 5c2c2262 also have:
//
//	plain.txt           plain Go values and refs, as messages, states of Movable and publications
//	actor-routes.txt    like routes.txt, for a node without a store
//	cluster-routes.txt  the routes of the sample cluster
//
// All their typed data also has an empty reply that a purge has kept, and their cql.zip has tuning options.
//
// The stored data of 0c22e17 is tested in examples/kv, and the routes of the chat in examples/chat.
//
// Except for the samples, data is written and read in virtual time, so the date has no effect on timers
// and expiry. The tests that build programs or start PostgreSQL run only if PANDO_TEST_LONG is set.
//
// # Adding a release
//
// Add the commit to protocolOf, its new programs to commands, and its new routes to adminRequests or
// typedRequests. Make typedApp store each new kind of data, and check that only for the releases that have
// it, as with hasShelves. Add each new kind of message to plainCases. Then run the following, with
// PostgreSQL installed and pg_dump in PATH:
//
//	examples/internal/released/record COMMIT
//
// The script generates the API checks from the sources of all releases. It then copies this package into a
// temporary clone of the commit and runs it there, so the release's own code writes the files. Further
// arguments go to go test, so -run selects files. The tests must compile against that commit: to record an
// older release again, use the script in a checkout of the release that followed it.
//
// Never edit a recorded file to make a test pass: the failure means that users of that release
// would break.
package released
