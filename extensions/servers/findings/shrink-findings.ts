import { join } from 'node:path';
import { count, counted } from '../../../base/counted.ts';
import { span } from '../../../base/virtual-time.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { withKnownDefect } from '../../../checker/contract/known-defects.ts';
import { isRepeatable } from '../../../checker/contract/scenario-sql.ts';
import type { ConfirmFlags } from '../../../commands/shared/confirm.ts';
import { printResult } from '../../../commands/shared/output.ts';
import type { KeepFinding, SavedFindings } from '../../../commands/shared/saved-findings.ts';
import { FINDING_BUDGET_MS } from '../../../commands/shrink/shrink-options.ts';
import { statementsOf } from '../../../reports/bug-report/repro-script.ts';
import { printable } from '../../../reports/terminal/printable.ts';
import type { OutputFlags } from '../../../runner/request/common-flags.ts';
import { EXIT } from '../../../runner/store/exit-code.ts';
import { eachFinding, type FindingWork } from './each-finding.ts';
import { notRepeated } from './repeater.ts';
import { composeRepeated, linesOf, repeatWithProgress } from './replay-findings.ts';
import {
  AFTER_BUDGET_US,
  isIrreducible,
  type ShrunkFinding,
  shrinkFinding,
} from './shrink-finding.ts';

const MANY_HANGS =
  'every candidate would leave a hung statement on this server: use --target=processes:<file>';

/**
 * Replaces the script of each finding with a smaller one. Exit code 3 if none fails again.
 *
 * @param budgetMs for the candidates of each finding
 * @param keep gets a finding only if it has failed again, because a pass would otherwise show nothing
 */
export async function shrinkFindings(
  saved: SavedFindings,
  flags: OutputFlags & ConfirmFlags,
  budgetMs = FINDING_BUDGET_MS,
  keep?: KeepFinding,
): Promise<number> {
  const changed: ContractFinding[] = [];
  const outcomes = await eachFinding(saved, flags, async (finding, work) => {
    const shrunk =
      keep && isIrreducible(finding)
        ? { ...(await repeatWithProgress(finding, work)), candidates: 0, isComplete: true }
        : await shrinkWithProgress(finding, work, budgetMs * 1000);
    if (shrunk.rate.failed === 0) return shrunk;
    changed.push(withKnownDefect({ ...shrunk.finding, rate: shrunk.rate }));
    saved.update(changed);
    return shrunk;
  });
  const report = composeRepeated(saved, outcomes);
  const lines = report.findings.flatMap((repeated, at) => {
    const { finding, candidates, isComplete } = outcomes.results[at] as ShrunkFinding;
    if (repeated.rate.failed === 0) return linesOf(repeated);
    const ending = isComplete
      ? 'every reduction was tried'
      : 'a longer --budget may find a smaller script';
    return [
      ...linesOf(repeated),
      `  before: ${sizeOf(saved.findings[at] as ContractFinding)}`,
      `  now:    ${sizeOf(finding)}`,
      `  ${counted(candidates, 'candidate')}; ${ending}`,
      `  ${printable(join(repeated.folder, 'issue.md'))}`,
    ];
  });
  const keptText = changed.filter(isRepeatable).map((finding) => keep?.(finding))[0];
  if (keep && !keptText) lines.push('nothing was kept, because the script did not fail again');
  printResult(flags, report, (look) => `${lines.join('\n')}\n${keptText?.(look) ?? ''}`);
  return changed.length > 0 ? EXIT.valid : EXIT.unknown;
}

async function shrinkWithProgress(
  finding: ContractFinding,
  { repeater, stop, showProgress }: FindingWork,
  budgetUs: number,
): Promise<ShrunkFinding> {
  if (finding.kind === 'hang' && !repeater.isOwn)
    return { ...notRepeated(finding, MANY_HANGS), candidates: 0, isComplete: false };
  const fromUs = repeater.nowUs();
  let smallest = finding;
  showProgress(() => {
    const spentUs = repeater.nowUs() - fromUs;
    const budget =
      spentUs < budgetUs ? `${span(budgetUs - spentUs)} of its budget left` : 'measuring its rate';
    // A statement that is still running may outlast every limit.
    const done = Math.min(0.99, spentUs / (budgetUs + AFTER_BUDGET_US));
    return { parts: [sizeOf(smallest), budget], done };
  });
  return shrinkFinding(repeater, finding, {
    budgetUs,
    stopping: () => stop.aborted,
    smaller(found) {
      smallest = found;
    },
  });
}

function sizeOf(finding: ContractFinding): string {
  const statements = statementsOf(finding);
  return `${counted(statements.length, 'statement')}, ${count(statements.join('').length)} characters`;
}
