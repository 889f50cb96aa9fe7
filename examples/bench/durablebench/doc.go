// Durablebench compares Pando with stores that keep three replicas, and with libraries for durable work.
// It starts and stops all servers itself, and runs only on Linux.
//
// Run it with -h for the flags. README.md describes the method.
package main
