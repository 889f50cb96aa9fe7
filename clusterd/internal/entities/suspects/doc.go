// Package suspects finds the task, timer, send or event that crashes its process.
//
// A crash leaves no evidence, so a primary must record what it is about to run. It records nothing for new
// work, and more for inherited work after each crash:
//
//   - After the first, it stores only that it is repeating work, with one commit for the whole shard.
//   - After the second, it stores each piece of work as a suspect before that runs, and how long it survives.
//   - After the third, a node tries the suspects in groups.
//   - After the fourth, a node tries one suspect at a time. A further crash is blamed on that suspect.
//
// A lower limit of crashes omits the middle steps, and a higher one repeats the last. A move counts as a
// crash only if the previous process is gone and has not stopped gracefully. A restore does not count
// against the suspects that were running when the backup was taken.
//
// # Suspicion expires
//
// A culprit is expected to crash its process after about the same time in each attempt. So the time that a
// suspect has survived determines both parts of its trial:
//
//   - The pause. The process first outlives its predecessor without the suspect. A crash that
//     recurs for another reason then does not count against it.
//   - The probation. A suspect that runs for twice as long as before is acquitted, and frees its seats. It stays
//     recorded, so a culprit that was acquitted by mistake gets a longer probation next time.
//
// A suspect is also forgotten when it finishes, when its attempts keep returning, or when it is no longer due.
//
// The limit of crashes takes precedence over the delay. Two crashes must single out one of n suspects, which
// takes on the order of √n probations each.
package suspects
