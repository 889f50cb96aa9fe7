// Durablebench measures durable entities under evenly spread load. It compares them with other stores
// that keep three replicas, and starts and stops all servers itself. It runs only on Linux.
//
// Run it with -h for the flags. README.md describes the method.
package main
