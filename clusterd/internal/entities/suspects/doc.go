// Package suspects finds the task, timer, send or event that crashes its process.
//
// A crash leaves no evidence, so a primary must record what it is about to run. It records nothing for new
// work, and more for inherited work after each crash:
//
//   - After the first, it stores only that it is repeating work, with one commit for the whole shard.
//   - After the second, it stores each piece of work as a suspect before that runs.
//   - After the third, a node runs at most ten suspects at a time, so that most innocent ones finish.
//   - After the fourth, a node runs one suspect at a time. A further crash is blamed on that suspect.
//
// A lower limit of crashes omits the middle steps, and a higher one repeats the last. A move counts as a
// crash only if the previous process is gone and has not stopped gracefully.
package suspects
