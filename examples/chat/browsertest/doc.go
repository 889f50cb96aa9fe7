// Package browsertest drives pages in Chromium: both chats, with two people on a
// real cluster whose nodes are stopped, paused and killed, and the page of clusterd/admin. It is a
// module of its own, so that nobody who uses Pando gets a browser driver with it.
//
//	go test ./...            needs Chromium, and skips without it unless CI=true
//	go test ./... -update    also writes the screenshots in docs and examples/durablechat
//
// TestSystemDataPage takes -invoices 100000 for a large store, and -pictures DIR keeps screenshots.
// TestSystemMonitoring checks the alerts' command and, if prometheus is in PATH, the dashboard's queries.
package browsertest
