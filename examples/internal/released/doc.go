// Package released tests that this version keeps the promises of every release. For each released
// commit, api_COMMIT_test.go uses all exported names, and testdata/COMMIT holds what the release
// produced:
//
//	flags.txt        the commands, flags and defaults of the programs
//	frames.txt       every protobuf message, with all fields set
//	routes.txt       the admin service's routes, arguments, JSON keys and metrics
//	unfinalized.zip  three nodes' stores: durable states and events, the ring, replicated data
//	finalized.zip    the same after FinalizeUpgrade, with pending timers and sends
//	backup.zip       backups of such a cluster
//	queue.zip        a reliable.FileQueue
//	kv.zip, cql.zip  a sample's directory and backup, and its replies to a list of queries
//
// Release 0c22e17 has only the first two. Its stored data is tested in examples/kv, and the routes
// of the chat, which are the same in both releases, in examples/chat.
//
// To add a release, or to regenerate the files of 4e52676e or a later one, run:
//
//	examples/internal/released/record COMMIT
//
// The script copies this package into a temporary clone of the commit and runs it there, so the
// release's own code writes the files. The tests must therefore compile against that commit. Add
// new programs to commands, and new routes to adminRequests, first.
//
// Never edit a recorded file to make a test pass: the failure means that users of that release
// would break.
package released
