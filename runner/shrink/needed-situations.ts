/** What a kept run requires, so that it turns unknown when a change makes it miss its aim. */

import { declarationOf } from '../../checker/rows/catalogue.ts';
import type { SituationCounts, SituationName } from '../../rules/situations.ts';
import { UNWATCHED } from '../phases/input-and-result.ts';
import { runPhasesOnNode } from '../phases/run-phases-on-node.ts';
import { situationsOf } from '../report/check-required.ts';
import { judgeRun } from '../report/judge-run.ts';
import { drain } from '../run/drain.ts';
import { loadDefinitions } from '../run/load-definitions.ts';
import type { RunOptions } from '../settings/options.ts';
import { assemble } from '../simulation/assemble.ts';

/**
 * Shrinking has removed what the failure does not need, so any of these events that is left belongs
 * to it. A panic is not among them, because a fix removes it.
 */
const EVENTS: readonly SituationName[] = [
  'quota-breach',
  'spill',
  'cancel',
  'rate-limit',
  'server-limit',
  'faults',
  'unknown-commit',
  'leader-transfer',
  'election',
  'split',
  'merge',
];

/** @param check the check that the run fails */
export async function neededSituations(
  options: RunOptions,
  check: string,
): Promise<SituationName[]> {
  const subject = declarationOf(check)?.subject ?? 'own-rules';
  const runs = [await situationsIn(options)];
  // What only the defect causes would keep the scenario unknown after its fix.
  if (options.bugs.length > 0) runs.push(await situationsIn({ ...options, bugs: [] }));
  const candidates = new Set([subject, ...EVENTS]);
  return [...candidates].filter((name) => runs.every((counts) => counts[name]));
}

async function situationsIn(requested: RunOptions): Promise<SituationCounts> {
  const { options, kind } = await loadDefinitions(requested);
  const result = await runPhasesOnNode(assemble(options, UNWATCHED, drain, kind));
  const { checks, counters } = judgeRun(result, options);
  return situationsOf(checks, counters);
}
