// Package layout defines how the shards of a node are laid out in a store: the keys and records, how
// they are loaded at the start, and how backups are restored into new stores. The format is
// released, so every version must keep reading it.
package layout
