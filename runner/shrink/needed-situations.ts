/** What a kept run requires, so that it turns unknown when a change makes it miss its aim. */

import { declarationOf } from '../../checker/rows/catalogue.ts';
import {
  SITUATIONS,
  type SituationCounts,
  type SituationDeclaration,
  type SituationName,
} from '../../rules/situations.ts';
import { UNWATCHED } from '../phases/input-and-result.ts';
import { runPhasesOnNode } from '../phases/run-phases-on-node.ts';
import { situationsOf } from '../report/check-required.ts';
import { judgeRun } from '../report/judge-run.ts';
import { drain } from '../run/drain.ts';
import { loadDefinitions } from '../run/load-definitions.ts';
import type { RunOptions } from '../settings/options.ts';
import { assemble } from '../simulation/assemble.ts';

/**
 * The subject of the failed check, if the workload itself provides it. Any other is a reaction of the
 * cluster, such as a spill or an election, which a fix may remove.
 *
 * @param check the check that the run fails
 */
export async function neededSituations(
  options: RunOptions,
  check: string,
): Promise<SituationName[]> {
  const subject = declarationOf(check)?.subject ?? 'own-rules';
  const { provoke }: SituationDeclaration = SITUATIONS[subject];
  if (provoke?.case === undefined) return [];
  // What only the defect causes would keep the scenario unknown after its fix.
  const counts = await situationsIn({ ...options, bugs: [] });
  return counts[subject] ? [subject] : [];
}

async function situationsIn(requested: RunOptions): Promise<SituationCounts> {
  const { options, kind } = await loadDefinitions(requested);
  const result = await runPhasesOnNode(assemble(options, UNWATCHED, drain, kind));
  const { checks, counters } = judgeRun(result, options);
  return situationsOf(checks, counters);
}
