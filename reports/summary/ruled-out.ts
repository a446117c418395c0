/** What a reader can do with a failure whose faulty step is not known. */
import type { Component } from '../../rules/evidence.ts';
import type { RunReport } from '../model/run-report.ts';
import { hasPassed } from './check-counts.ts';

type FailedRun = Pick<
  RunReport,
  'checks' | 'faults' | 'firstViolation' | 'retraced' | 'headline' | 'commands'
>;

/** The checks that would have named a cause, and what each rules out by passing. */
const RULES_OUT: readonly (readonly [check: string, cause: string])[] = [
  ['cluster.invariants', 'a broken invariant of Raft, PD, the stores or the transactions'],
  ['history.timestamps', 'a read that missed a committed write'],
  ['quota.audit', 'wrong tracking of memory'],
  ['servers.stayed-up', 'a crash of a server'],
];

const CLUSTER_PARTS: readonly Component[] = ['raft', 'region', 'pd', 'transaction', 'gc'];

export function ruledOut(report: FailedRun): string[] {
  const { checks, faults, firstViolation, retraced, headline } = report;
  // The replay audits whole operations, and follows a wait instead.
  const wasAudited = Boolean(retraced?.ops.length) && headline?.evidence?.wait === undefined;
  const atUs = firstViolation?.atUs ?? Number.POSITIVE_INFINITY;
  const hadFault = faults.some((fault) => fault.atUs <= atUs);
  // A symptom within the cluster shows a defect there, whatever its other checks have found.
  const isInCluster = CLUSTER_PARTS.includes(headline?.evidence?.component ?? 'unknown');
  const rulesOut = isInCluster ? [] : RULES_OUT;
  return [
    ...(hadFault ? [] : ['a fault, as none had begun']),
    ...rulesOut.flatMap(([name, cause]) =>
      checks.some((one) => one.name === name && hasPassed(one)) ? cause : [],
    ),
    ...(wasAudited ? ['a wrong request of TiDB for the operation that saw it'] : []),
  ];
}

export function whereToLook({ retraced, commands, headline }: FailedRun): string {
  if (retraced?.asRead !== undefined)
    return 'what the writers of those rows had read before they wrote';
  if (headline?.evidence?.script !== undefined) return 'the script, which needs only a SQL client';
  const canShrink = commands.some(({ command }) => command.includes(' shrink '));
  return canShrink
    ? 'a smaller run from shrink, and the data at the failure with serve; see Reproduce'
    : 'the logs of the servers at that time';
}
