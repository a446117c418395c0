/**
 * # Memory control
 *
 * A TiDB node tracks the memory of its statements. When a limit is exceeded it throttles, then
 * spills, and finally cancels. The tracked memory is not allocated here: sizes come from TiDB's
 * formulas (`chunk-bytes.ts`, and next to each operator). Results are really computed, and spilled
 * rows are written to and read from the simulated disk.
 *
 * ```
 *  node (-12)  ◀── server limit and alarm, every 100 ms: `server-limit.ts`, `alarm.ts`
 *    └─ session (-27)              from v6.4 has the quota and actions; `session-memory.ts`
 *         ├─ statement (-1)        until v6.3 has them itself
 *         │    ├─ operator (its plan id) ◀── charge, release
 *         │    │    └─ rows (-13, -14, …)
 *         │    └─ …
 *         └─ buffered writes (-28)
 *  disk (-11) ─ session ─ statement ─ operator ─ file (-9)
 * ```
 *
 * **Tracking** (`tracker.ts`). `charge` adds bytes to a tracker and its ancestors, and returns
 * false if a limit is reached; only then must the caller await `act`. That runs the actions of the
 * outermost exceeded tracker in the consuming task, under a mutex. Other tasks that exceed the
 * limit queue on the mutex, and a release never blocks. TiDB's goroutines behave the same way.
 *
 * **Actions** (`action.ts`). Each limit has a chain in descending priority: rate limit (in
 * `copr/`), spill (`spill-disk-action.ts`), then log or panic. An action that can do nothing more
 * calls its fallback. The soft limit, at 0.8 of the quota, has its own chain for HashAgg's spill.
 * On v8.5.0 that action only sets a flag (`flagged-spill.ts`), which `hash-agg-parallel.ts` checks
 * between chunks. The statement is still cancelled if spilling is disabled, if the HashAgg holds
 * less than a fifth of the quota, or if it reaches the quota first.
 *
 * **Cancellation** (`last-action.ts`, `panic.ts`). The last action throws a `QuotaPanic` in the
 * consuming task. It unwinds to a recover site (`recover-sites.ts`), which logs it with a stack of
 * the actions that ran and converts it to an ordinary error. Differences between versions are in
 * the table `MEMORY` in `cluster/shared/profiles.ts`.
 *
 * **Lifecycle of a statement.** `SessionMemory.begin` creates a `LiveStatement`, whose trackers are
 * created when an operator first needs one. `end` checks that all memory was released (the
 * invariant `memory.baseline`, which cannot be disabled) and reports the peak, with its breakdown
 * by operator, to the observer (`observer.ts`).
 *
 * **Audit** (`audit/statement-audit.ts`). Operators recompute what they hold from their data
 * structures, and the result must equal what they have tracked.
 *
 * Not simulated: the Go runtime's own memory and memory that TiDB does not track. A panic in the
 * spill task crashes the process in v5.5; here the next reader of the rows gets the error. From
 * v7.6 TiDB still logs the recovered panics; here only the session's kill signal is logged.
 */
export { NodeMemory } from './server/node-memory.ts';
export { RecordFiles, type RecordSink } from './server/record-files.ts';
export { SessionMemory } from './session-memory.ts';
