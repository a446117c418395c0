/** The failures of a run, as blocks of its result. */
import { clockMs } from '../../base/virtual-time.ts';
import { describeHarm } from '../../rules/harm-words.ts';
import type { Violation, ViolationGroup } from '../../rules/violation.ts';
import { withSides } from '../drawing/bridges.ts';
import { numberedFailures } from '../failures/of-run.ts';
import { worstOf } from '../failures/rank.ts';
import { tell } from '../failures/tell.ts';
import type { RunReport } from '../model/run-report.ts';
import { standingOf } from '../summary/standing.ts';
import { earlierStepOf, faultsAtCause } from '../wording/plan-outcome.ts';
import type { FailureBlock } from './layout.ts';

/** Empty unless the run is invalid. Findings have a list of their own, so only the worst is here. */
export function blocksOfRun(report: RunReport): FailureBlock[] {
  const { verdict, violations = [], findings = [] } = report.summary;
  if (verdict !== 'invalid') return [];
  const [worst, ...further] = numberedFailures(violations, findings.length > 0);
  return [
    leadingBlock(report, worst),
    ...further.map((one) => blockOf(worstOf(one), one[0].cause)),
  ];
}

/** The headline and the evidence are about this failure. */
function leadingBlock(report: RunReport, failure: ViolationGroup | undefined): FailureBlock {
  const { headline, firstViolation: first, commands, running } = report;
  const { sentence } = standingOf(report);
  const worst = failure && worstOf(failure);
  const isOwn = worst === undefined || worst === report.summary.violations?.[0];
  // The headline words its own violation best, unless a replay has replaced it with a cause.
  const symptom = isOwn ? (headline?.symptom ?? sentence) : worst.cause;
  const atUs = (isOwn ? first?.atUs : worst.atUs) ?? first?.atUs;
  const stepAtUs = earlierStepOf(report);
  const faults = first && faultsAtCause(withSides(report), first, stepAtUs);
  // The block is headed by the time of the symptom, when other faults may have been active.
  const when = faults && stepAtUs !== undefined ? `At the cause (${clockMs(stepAtUs)}): ` : '';
  const [repeat] = running ? [] : commands;
  return {
    ...blockOf({ ...worst, cause: symptom, ...(atUs !== undefined && { atUs }) }, sentence),
    facts: [
      ['suspect', headline?.suspect ?? ''],
      ['faults', when + (faults?.replace(/^Active faults: /, '') ?? '')],
    ],
    ...(repeat && { command: repeat.command }),
  };
}

function blockOf(
  worst: Pick<Violation, 'cause'> & Partial<Violation>,
  closest: string,
): FailureBlock {
  const { harm, rule = '' } = worst;
  const title = harm ? describeHarm({ ...worst, harm, rule }) : 'a failure';
  const place = worst.atUs === undefined ? '' : `at ${clockMs(worst.atUs)}`;
  return { ...tell(worst, closest), verdict: 'invalid', title, place };
}
