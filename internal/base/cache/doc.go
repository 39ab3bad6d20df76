// Package cache owns dst's cache directory, and keeps it bounded.
//
// The cache has a subdirectory for each [Kind], whose files or directories are the entries. An entry
// can always be made again, and is removed as a whole.
//
// # Use
//
// A process locks each entry that it uses and sets its modification time. The lock ends with the
// process. Pruning takes an exclusive lock, renames the entry, and then deletes it, so no process
// loses an entry that it holds, or sees a part of one.
//
// The go command, editors and earlier releases of dst do neither. Their use shows only in the access
// times of files, which Linux by default updates once a day, so pruning leaves a margin for them.
// In addition, [Reserve] protects the entries that dst env has handed out.
package cache
