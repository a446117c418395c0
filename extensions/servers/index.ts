/**
 * # Runs on real servers
 *
 * With `--target`, the same workloads run on real servers. This extension implements the interface
 * `World`, as the simulated cluster does, but on the wall clock and through the driver mysql2. Its
 * folders are layers, and each imports only those listed before it:
 *
 * - `connect/` opens SQL sessions, probes the servers' health, creates the test database, and calls
 *   PD's HTTP API.
 * - `logs/` reads a server's log, and finds the crashes in it.
 * - `process/` manages one server process, from the reservation of its ports to its shutdown. A
 *   *servers file* (`servers.yaml`) describes the processes of a cluster.
 * - `fault/` holds the mechanisms that inject faults. Network faults use a TCP proxy (`network/`),
 *   because network namespaces need privileges on many systems. `failpoints/` maps Wavetank's fault
 *   points to the failpoints of TiDB's transaction client, and reads from TiDB's log when they have
 *   fired. The topology in a run's options lists the faults that the servers support
 *   (`nemesis/plan/offers.ts`), so the fault plan still depends only on the options.
 * - `start/` starts a cluster (`processes/`), or connects to a running cluster (`existing/`,
 *   `kubernetes/`). Each of these implements the interface in `servers.ts`, which includes checks
 *   of what a run needs from the servers. A run enforces those checks, and `preflight` prints them.
 *   `local/` only generates a servers file, so that there is only one way to start a process.
 * - `observe/` implements `World` (`real-world.ts`), and watches the servers' memory, timestamps
 *   and regions. Workloads know nothing about regions, so `observe/cluster/` splits their tables,
 *   follows the regions through PD, and decides whether a fault has affected them.
 *   `server-failures.ts` passes crashes and memory alarms to the checker, which reports them as
 *   findings.
 * - `audit/` checks the locks, indexes and replicas after the workload's final reads.
 * - The files directly in this folder open the servers of a target. This file exports the functions
 *   with which the core learns about a target, such as which nodes it has.
 * - `change/` knows the change under test: the scripts of its checkout, and its lines that ran.
 * - `findings/` replays a defect that a run has found, measures how often it recurs, and shrinks
 *   it.
 * - `regressions/` implements `--base`: it repeats what a run has found on a second build, and
 *   labels it.
 * - `run/` assembles one run from its workload, its fault plan and its observers.
 * - `soak/`, `preflight/` and `export/` implement the commands of those names for real servers.
 *
 * Start with `runner/settings/servers-target.ts`, which says how real servers differ from the
 * simulation. Then read `real-target.ts` (which servers each kind of `--target` stands for),
 * `open-world.ts` (how they are started and connected), and `run/open-run.ts`.
 *
 * If a fault cannot be healed, the run ends with the verdict *unknown*.
 */

import type { Topology } from '../../nemesis/faults/targets.ts';
import type { RunOptions, ServerOptions } from '../../runner/settings/options.ts';
import { nemesisProblem } from './nemesis-support.ts';
import { realTarget, withNodesOf } from './real-target.ts';

export { rejectMissingStorage } from './missing-storage.ts';

export function withNodes(options: RunOptions): RunOptions {
  return withNodesOf(realTarget(options), options);
}

export async function discoverNodes(options: RunOptions): Promise<Topology | undefined> {
  return realTarget(options).discoverNodes?.();
}

export function isDisposable(options: ServerOptions): boolean {
  return realTarget(options).isDisposable;
}

export function nemesisProblems(given: RunOptions): (nemesis: string) => string | undefined {
  const target = realTarget({ ...given, isOnlyListed: true });
  const options = withNodesOf(target, given);
  return (nemesis) => nemesisProblem(nemesis, target, options);
}
