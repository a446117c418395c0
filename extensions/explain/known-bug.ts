/** The version of a server, the known defect that an incident matches, and its fix. */

import { isAffected } from '../../base/releases.ts';
import type { Circumstance } from '../../checker/contract/execution.ts';
import type { ContractViolation } from '../../checker/contract/finding.ts';
import { hasNeeds, isNamed } from '../../checker/contract/known-defects.ts';
import { signatureOf } from '../../checker/contract/signature.ts';
import { TIDB_DEFECTS, type TidbDefect } from '../../checker/contract/tidb-defects.ts';
import { KNOWN_ISSUE } from '../../reports/wording/panics.ts';
import type { LoggedBreach } from './breach.ts';
import type { Incident } from './incident.ts';

/** What the whole log says about the server of an incident. */
export interface ServerFacts {
  readonly version: string | undefined;
  readonly defect: TidbDefect | undefined;
}

/** Without a version, the evidence alone decides. */
export function defectOf(
  violations: readonly ContractViolation[],
  version: string | undefined,
  breach?: LoggedBreach,
): TidbDefect | undefined {
  const shown = { sql: breach?.sql ?? '', circumstances: breach ? circumstancesOf(breach) : [] };
  const matches = violations.flatMap((violation) =>
    TIDB_DEFECTS.filter(
      (defect) =>
        isNamed(signatureOf(violation), defect) && hasNeeds({ ...violation, ...shown }, defect),
    ),
  );
  return matches.find((defect) => version === undefined || isAffected(version, defect));
}

function circumstancesOf({ error, steps }: LoggedBreach): Circumstance[] {
  const hasSpilled = steps.has('rows spilled') || steps.has('groups spilled');
  return [
    ...(error === undefined ? [] : (['cancellation'] as const)),
    ...(hasSpilled ? (['possible spill'] as const) : []),
    ...(error?.limit === 'disk' ? (['full storage'] as const) : []),
  ];
}

export function serverLines({ version, defect }: ServerFacts): Incident['story'] {
  const known: Incident['story'] = defect
    ? [
        ['known bug', describe(defect)],
        ['upgrade', upgradeFor(defect)],
      ]
    : [];
  return version === undefined ? known : [['version', version], ...known];
}

function describe({ description, issue, remark }: TidbDefect): string {
  if (issue === undefined) return description;
  return `TiDB issue ${issue}${remark === undefined ? '' : ` (${remark})`}: ${description}`;
}

function upgradeFor({ issue, fixedIn }: TidbDefect): string {
  if (issue === KNOWN_ISSUE.number) return KNOWN_ISSUE.fixed;
  return fixedIn ? `It is fixed in ${fixedIn.join(' and ')}.` : 'No release is known to fix it.';
}
