/**
 * A run on real servers. They implement the same `World` as the simulated cluster, on the wall
 * clock and through mysql2. The folders follow what happens to a server:
 *
 * - `start/`: Wavetank starts it (`processes/`), or finds it running (`existing/`, `kubernetes/`).
 *   Each kind implements `servers.ts`, whose diagnoses a run enforces and `preflight` prints.
 *   `local/` only generates a servers file, so there is one way to start a process.
 * - `connect/`: sessions, the test database, PD's API.
 * - `fault/`: `processes/group-faults.ts` passes each fault to its mechanism. `network/` is a TCP
 *   proxy, because network namespaces need privileges on many systems. `failpoints/` maps fault
 *   points to the failpoints of TiDB's client, and reads their firings from its log. The topology
 *   lists the faults on offer (`nemesis/offers.ts`), so a plan remains a function of the options.
 * - `observe/`: health, logs, memory and regions during the workload. Cases know nothing of
 *   regions: `cluster/` splits their tables, follows them through PD, and decides whether a fault
 *   met them. `server-failures.ts` hands crashes and alarms to the judge, as findings.
 * - `audit/`: locks, indexes and replicas after the final reads.
 * - `repeat/`: a finding is reduced, measured and replayed.
 *
 * Read `real-target.ts` (what `--target` names), `open-world.ts` (start and connect),
 * `assemble-target.ts` (the case and plan of a run), and then `real-phases.ts` (its observers).
 *
 * A fault that cannot be healed ends the run as *unknown*.
 */

export { assembleTarget, type RealInput } from './assemble-target.ts';
