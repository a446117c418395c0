/**
 * A run on real servers. They implement the same `World` as the simulated cluster, on the wall
 * clock and through mysql2. The folders are layers, and each imports only those before it:
 *
 * - `connect/`: sessions, health probes, the test database, PD's API.
 * - `logs/`: reads a server's log, and finds its crashes.
 * - `process/`: one process of a servers file, from its ports to its shutdown.
 * - `fault/`: the mechanisms. `network/` is a TCP proxy, because network namespaces need privileges
 *   on many systems. `failpoints/` maps fault points to the failpoints of TiDB's client, and reads
 *   their firings from its log. The topology lists the faults on offer (`nemesis/plan/offers.ts`),
 *   so a plan remains a function of the options.
 * - `start/`: Wavetank starts a cluster (`processes/`), or finds one (`existing/`, `kubernetes/`).
 *   Each kind implements `servers.ts`, whose diagnoses a run enforces and `preflight` prints.
 *   `local/` only generates a servers file, so there is one way to start a process.
 * - `observe/`: `real-world.ts`, and its memory, timestamps and regions. Cases know nothing of
 *   regions: `cluster/` splits their tables, follows them through PD, and decides whether a fault
 *   met them. `server-failures.ts` hands crashes and alarms to the judge, as findings.
 * - `audit/`: locks, indexes and replicas after the final reads.
 * - The files of this folder open the servers of a target. This one answers the core's questions
 *   about a target.
 * - `findings/`: a finding is reduced, measured and replayed.
 * - `run/`: one run, with its case, its plan and its observers.
 * - `soak/`, `preflight/` and `export/`: the commands of those names.
 *
 * Read `runner/settings/servers-target.ts` (how real servers differ from the simulation),
 * `real-target.ts` (the servers behind each kind of `--target`), `open-world.ts` (start and
 * connect), and then `run/open-run.ts`.
 *
 * A fault that cannot be healed ends the run as *unknown*.
 */

import type { Topology } from '../../nemesis/faults/targets.ts';
import type { RunOptions, ServerOptions } from '../../runner/settings/options.ts';
import { nemesisProblem } from './nemesis-support.ts';
import { realTarget, withNodesOf } from './real-target.ts';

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
