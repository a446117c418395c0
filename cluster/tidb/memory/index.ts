/**
 * # Memory control
 *
 * A TiDB node tracks the memory of its statements. When a statement exceeds a limit, the node first
 * throttles its reads, then spills its rows to disk, and finally cancels it. The simulation does
 * not allocate the bytes that it tracks. It calculates them with TiDB's formulas, which are in
 * `chunk-bytes.ts` and next to each operator. But it really computes the results, and it writes
 * spilled rows to the simulated disk and reads them back.
 *
 * The trackers form a tree. The numbers are the labels that TiDB gives them in its log:
 *
 * ```
 *  node (-12)  ◀── server limit and alarm, every 100 ms: `server-limit.ts`, `alarm.ts`
 *    └─ session (-27)              has the quota and actions from v6.4; `session-memory.ts`
 *         ├─ statement (-1)        has the quota and actions up to v6.3
 *         │    ├─ operator (its plan id) ◀── charge, release
 *         │    │    └─ rows (-13, -14, …)
 *         │    └─ …
 *         └─ buffered writes (-28)
 *  disk (-11) ─ session ─ statement ─ operator ─ file (-9)
 * ```
 *
 * **Tracking** (`tracker.ts`). `charge` adds bytes to a tracker and its ancestors, and returns
 * false if one of them has reached its limit. Only then must the caller wait for `act`. `act` runs
 * the OOM actions of the exceeded tracker that is nearest to the root. The actions run in the task
 * that has allocated the memory, under a mutex. Other tasks that exceed the limit wait for that
 * mutex, but releasing memory never blocks. TiDB's goroutines behave in the same way.
 *
 * **Actions** (`action.ts`). Each limit has a chain of OOM actions, in descending priority: limit
 * the rate of the coprocessor's reads (in `copr/`), spill (`spill-disk-action.ts`), and then log or
 * panic. An action that can do nothing more calls the next action of the chain. The soft limit, at
 * 80 % of the quota, has its own chain for the spill of a HashAgg. On v8.5.0 the HashAgg's spill
 * action only sets a flag (`flagged-spill.ts`), and the operator checks that flag between two
 * chunks (`hash-agg-parallel.ts`). The statement is still cancelled if spilling is disabled, if the
 * HashAgg holds less than a fifth of the quota, or if the statement reaches its quota before the
 * spill.
 *
 * **Cancellation** (`last-action.ts`, `panic.ts`). The last action of the chain throws a
 * `QuotaPanic` in the task that has allocated the memory. The exception unwinds to one of the
 * places where TiDB's Go code recovers from a panic (`recover-sites.ts`). That place logs the panic
 * with a stack trace of the actions that have run, and converts it to an ordinary error.
 * Differences between versions are in the table `MEMORY` in `cluster/shared/profiles.ts`.
 *
 * **Lifecycle of a statement.** `SessionMemory.begin` creates a `LiveStatement`, whose trackers are
 * created when an operator first needs one. `SessionMemory.end` checks that all memory was released
 * (the invariant `memory.baseline`, which cannot be disabled) and reports the peak, with its
 * breakdown by operator, to the observer (`observer.ts`).
 *
 * **Audit** (`cluster/checks/memory/statement-audit.ts`). Each operator recomputes its memory usage
 * from its data structures, and the result must equal the bytes in its tracker.
 *
 * The Go runtime's own memory, and other memory that TiDB does not track, are not simulated. Two
 * behaviours differ from TiDB's. In v5.5 a panic in the spill task crashes TiDB's process, whereas
 * the simulation returns the error to the next reader of the spilled rows. From v7.6 TiDB still
 * logs the panics that it recovers from, whereas the simulation logs only the session's kill
 * signal.
 */
export { NodeMemory, type NodeWatcher } from './server/node-memory.ts';
export { RecordFiles, type RecordSink } from './server/record-files.ts';
export { SessionMemory } from './session-memory.ts';
