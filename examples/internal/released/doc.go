// Package released tests this version against what releases have produced, which is in testdata/COMMIT.
//
// # Stored data
//
// What any release stored must open whole. Each release since 4e52676e has these files, and examples/kv tests the
// data of 0c22e17:
//
//	finalized.zip         three nodes' stores: durable states, events, timers and sends, the ring, replicated data
//	backup.zip            backups of the single nodes of such a cluster
//	queue.zip             a reliable.FileQueue
//	kv.zip, cql.zip       a sample's directory and backup, and its replies to a list of queries
//
// Later releases have added these, and the table releases in stores_test.go says which features their data uses:
//
//	typed-pebble.zip      like finalized.zip, plus typed entities with idempotency keys, timers, pending and parked
//	                      sends, tasks, a job, histories, feeds, maps, an index, permits and purges,
//	                      and saved entities with their states and timers
//	cluster-backup.zip    a backup of that whole cluster
//	postgres.sql          a dump of the same typed and saved entities in PostgreSQL, with a projection into a table
//	types.json            a file of entitytest.CheckTypes
//	app.zip               the directories of a development node and a production node of package app
//	unfinished-purge.zip  the stores of nodes that were killed between the turns of a purge
//
// Releases after 510fe830 cannot write the remaining forms, but convert them:
//
//	unfinalized.zip       like finalized.zip at protocol version 1, without timers and sends
//	typed-bolt.zip        like typed-pebble.zip on bbolt
//	lagging-v1.zip        stores at protocol version 1, of which one lags behind the compacted logs
//	lagging-v3.zip        the same at version 3, with typed entities
//	reserved-kinds.zip    a store with durable kinds whose names begin with "typed:"
//
// Never edit or delete one of these files to make a test pass: the failure means that users would lose data.
//
// # Interfaces
//
// Only the latest release has the files that describe its interfaces:
//
//	flags.txt             the commands, flags and defaults of the programs
//	frames.txt            every protobuf message, with all fields set
//	plain.txt             plain Go values and refs, as messages, states of Movable and publications
//	routes.txt            the admin service's routes, arguments, JSON keys and metrics
//	*-routes.txt          the same for typed entities, for a node without a store, and for the samples
//
// This version must still have all of that, except for what removed_test.go lists. Package apiuse lists the
// exported names, and package upgradetest runs this version together with the latest release.
//
// Except for the samples, data is written and read in virtual time, so the date has no effect on timers
// and expiry. The tests that build programs or start PostgreSQL run only if PANDO_TEST_LONG is set. Without it, each
// zip file is checked for one release only, and lagging-v1.zip is skipped.
//
// # Adding a release
//
// Before the release, add its new programs to commands, its new routes to adminRequests or typedRequests, and its
// new kinds of messages to plainCases. Make typedApp store each new kind of data, with a field in features. After
// the release, add its commit to releases and empty the lists removed and moved. Then run the following, with PostgreSQL
// installed and pg_dump in PATH:
//
//	examples/internal/released/record COMMIT
//
// The script runs this package in a temporary clone of the commit, so the release's own code writes the files, and
// the tests must compile against it. Further arguments go to go test, so -run selects files. The script also
// deletes the interface files of the previous release. Finally, name the commit in package upgradetest.
package released
