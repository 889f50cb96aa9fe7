// Package browsertest drives pages in Chromium: the chat, with two people on two
// nodes of a real cluster, one of which is killed, and the page of clusterd/admin. It is a
// module of its own, so that nobody who uses Pando gets a browser driver with it.
//
//	go test ./...            needs Chromium, and skips without it unless CI=true
//	go test ./... -update    also writes docs/chat.png and docs/operations/inspecting.png
package browsertest
