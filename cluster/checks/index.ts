/**
 * # The checks of the simulated cluster
 *
 * Many defects reach a client only after a rare coincidence, such as a crash at the wrong time or a
 * second transaction on the same row. These checks see inside the nodes, so they find a defect
 * before clients see any damage. The kinds of check differ in when they run.
 *
 * - `events/` holds the *invariants*. Stores and PD report each step to an observer, which cannot
 *   influence them. A violation ends the run at that event, unless `expected-findings` accepts it.
 * - `responses/` checks each *response* of a store, of PD and of a transaction client. The node
 *   must have been entitled to respond, and the response must agree with the state at that time.
 *   The costly rules check only a sample of the responses (`sampler.ts`).
 * - `state/` holds the *audits*. An invariant cannot notice that a step never happens. An audit
 *   reads the nodes' memory and disks, so it finds the effect of a missing step. Audits also limit
 *   how long a transient state may last while no fault is active. `auditor.ts` decides when they
 *   run.
 * - `final/` holds the *probes*. A workload touches only some regions and leaves few locks. So
 *   after a valid run, a separate client uses every region and every service. Probes are the only
 *   checks that cause events in the simulation, so they start after the trace hash has been taken.
 * - `memory/` is the *memory audit*. Operators recompute the bytes that they hold, and the result
 *   must equal the bytes in their trackers.
 * - `locks/` is the *lock audit*. It derives the locks that a statement needs from the statement's
 *   syntax tree and the stores' records, without the planner or the executor.
 * - `causes/` records the true cause of each failed request, for the check `errors.explained`.
 * - `progress/` is the *event budget*. A run that uses too many events without making progress is
 *   ended, and its result names the busiest loop.
 * - `requests/` checks the requests that a TiDB node makes for a statement. Recording them is too
 *   slow for every run, so they are checked only when a failure is replayed.
 *
 * Every rule is declared in `rules/catalogue/`, and counts the situations that it has examined, in
 * the cluster's collector. A situation that is exempt from the rule is not counted, so a count of 0
 * means that the rule has tested nothing. The checks have their own copies of predicates and lease
 * lengths, so that a mistake in a node is not repeated in its check. From the nodes they import
 * only what `testing/conventions/import-rules.ts` lists: encodings, names, timeouts to wait for,
 * and TiDB's client.
 *
 * If an audit throws an exception, its checks become *unknown* and the run continues
 * (`rules/guard.ts`). If an invariant throws one, the run also ends, because other checks rely on
 * what the invariants record.
 *
 * The checks of the clients' history are in `checker/`.
 *
 * ## What these checks leave out
 *
 * - Runs of applications have no state, liveness or final audit.
 * - The rules for responses check the number of rows that a coprocessor program reads, but never
 *   its output. The replay of a failure checks all of the largest scans only in its last minute.
 * - The event budget cannot see a loop inside a single event, which only a soak's `--timeout` ends.
 * - The lock audit leaves out autocommit statements, MySQL's behaviour, and statements with joins,
 *   subqueries, functions, conversions or collations.
 * - The final audit does not check that a peer which never learns of its removal is destroyed, that
 *   wait-for edges expire, or that the GC safe point advances on schedule.
 * - The memory audit shares the size formulas for a chunk with the trackers, so it cannot find an
 *   error in them. It also trusts the running totals of HashAgg's workers, and of write buffers
 *   with more than 1,024 writes.
 */

export { InvariantError, InvariantsFailed, violationIn } from './assertions.ts';
export { Auditor } from './auditor.ts';
export { TrueCauses } from './causes/true-causes.ts';
export { Invariants } from './events/invariants.ts';
export { EventBudget } from './progress/event-budget.ts';
export { RequestAudit } from './requests/request-audit.ts';
