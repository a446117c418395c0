import { join } from 'node:path';
import { count, counted } from '../../base/counted.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import { statementsOf } from '../../reports/findings/repro-script.ts';
import { printable } from '../../reports/text/printable.ts';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import { type ShrunkFinding, shrinkFinding } from '../../runner/servers/findings/shrink-finding.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import type { ConfirmFlags } from '../shared/confirm.ts';
import { printResult } from '../shared/output.ts';
import { FINDING_BUDGET_MS } from '../shrink/shrink-options.ts';
import { eachFinding } from './each-finding.ts';
import { composeRepeated, linesOf } from './replay-findings.ts';
import type { SavedFindings } from './saved-findings.ts';

const MANY_HANGS =
  'every candidate would leave a hung statement on this server: use --target=processes:<file>';

/**
 * Replaces the script of each finding with a smaller one. Exit code 3 if none fails again.
 *
 * @param budgetMs for the candidates of each finding
 */
export async function shrinkFindings(
  saved: SavedFindings,
  flags: OutputFlags & ConfirmFlags,
  budgetMs = FINDING_BUDGET_MS,
): Promise<number> {
  const changed: ContractFinding[] = [];
  const outcomes = await eachFinding(
    saved,
    flags,
    async (repeater, finding, stop): Promise<ShrunkFinding> => {
      if (finding.kind === 'hang' && !repeater.isOwn) {
        return {
          finding,
          rate: { failed: 0, of: 0 },
          others: [],
          obstacle: MANY_HANGS,
          candidates: 0,
          isComplete: false,
        };
      }
      const shrunk = await shrinkFinding(repeater, finding, () => {
        const untilMs = performance.now() + budgetMs;
        return () => stop.aborted || performance.now() > untilMs;
      });
      if (shrunk.rate.failed === 0) return shrunk;
      changed.push({ ...shrunk.finding, rate: shrunk.rate });
      saved.update(changed);
      return shrunk;
    },
  );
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
  printResult(flags, report, () => `${lines.join('\n')}\n`);
  return changed.length > 0 ? EXIT.valid : EXIT.unknown;
}

function sizeOf(finding: ContractFinding): string {
  const statements = finding.scenario === undefined ? [] : statementsOf(finding, finding.scenario);
  return `${counted(statements.length, 'statement')}, ${count(statements.join('').length)} characters`;
}
