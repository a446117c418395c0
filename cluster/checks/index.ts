/**
 * # The checks of the simulated cluster
 *
 * A client sees a defect only if it does harm, and that usually takes a coincidence: a crash at the
 * wrong moment, or a second transaction on the same row. These checks see inside the nodes, so they
 * find the defect without the coincidence. They differ in when they look.
 *
 * - `events/`: *invariants*. Stores and PD report each step to an observer, and never read from it.
 *   A violation ends the run at that event, unless `expected-findings` accepts it.
 * - `responses/`: invariants on each *response* of a store, of PD and of a transaction client: was
 *   the node entitled to answer, and does the answer agree with the state at that moment? The
 *   costly ones check a sample (`sampler.ts`).
 * - `state/`: *audits*. An invariant cannot see a step that is missing. An audit reads the nodes'
 *   memory and disks, so it finds the effect of one. It also bounds how long a transient state
 *   lasts while no fault is active. `auditor.ts` decides when.
 * - `final/`: *probes*. A workload touches only some regions and leaves few locks. After a valid
 *   run, a client of its own uses every region and service. Only these checks cause events, and
 *   they start after the trace hash has been taken.
 * - `memory/`: the *memory audit*. Operators recompute the bytes that they hold, which must be
 *   exactly those in their trackers.
 * - `locks/`: the *lock audit*. It derives the locks that a statement needs from its syntax tree
 *   and the stores' records, without the planner or the executor.
 * - `causes/`: the true cause of each failed request, which `errors.explained` judges.
 * - `progress/`: the *event budget*. A run that spends its events without progress ends, and names
 *   its busiest loop.
 * - `requests/`: the requests that a TiDB node makes for a statement. Recording them is too slow
 *   for every run, so they are checked in the replay of a failure.
 *
 * Every rule is declared in `rules/catalogue/`, and counts its cases in the cluster's collector. A
 * case is counted after the conditions that exempt it, so a count of 0 means that the rule tested
 * nothing. Checks have their own predicates and lease lengths. From the nodes they import only
 * what `testing/conventions/import-rules.ts` lists: encodings, names, timeouts to wait for, and
 * TiDB's client.
 *
 * If the code of an audit throws, its checks are unknown and the run goes on (`rules/guard.ts`). If
 * that of an invariant throws, the run also ends, because other checks rely on what it records.
 *
 * The checks of the clients' history are in `checker/`.
 */

export { InvariantError, InvariantsFailed, violationIn } from './assertions.ts';
export { Auditor } from './auditor.ts';
export { TrueCauses } from './causes/true-causes.ts';
export { Invariants } from './events/invariants.ts';
export { EventBudget } from './progress/event-budget.ts';
export { RequestAudit } from './requests/request-audit.ts';
