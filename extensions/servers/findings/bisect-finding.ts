/** `replay --bisect`: one step of `git bisect run`. */
import { UsageError } from '../../../base/usage-error.ts';
import type { ContractFinding, Rate } from '../../../checker/contract/finding.ts';
import type { ConfirmFlags } from '../../../commands/shared/confirm.ts';
import { printResult } from '../../../commands/shared/output.ts';
import { type SavedFindings, savedFindings } from '../../../commands/shared/saved-findings.ts';
import { type Bisection, SKIP_COMMIT } from '../../../reports/bug-report/bisect-commands.ts';
import { Interrupted } from '../../../runner/phases/interrupted.ts';
import type { OutputFlags } from '../../../runner/request/common-flags.ts';
import type { OutFlags } from '../../../runner/request/resolve.ts';
import { warn } from '../../../runner/run/warn.ts';
import { eachFinding } from './each-finding.ts';
import type { Repeated } from './repeater.ts';
import { REPETITIONS } from './repetitions.ts';
import { composeRepeated, linesOf, repeatWithProgress } from './replay-findings.ts';

/** Git ends the bisection for a code above 127. */
const END_BISECTION = 128;

/**
 * Exits with 0 for a commit before the sought one, and with 1 from that one on. Only the finding
 * itself counts, because every commit has other defects too.
 */
export async function bisectFinding(
  folder: string | undefined,
  flags: OutputFlags & ConfirmFlags & OutFlags,
  sought: Bisection,
): Promise<number> {
  try {
    const saved = await savedFindings(folder, flags);
    const [finding, ...others] = saved?.findings ?? [];
    if (saved && finding && others.length === 0)
      return await judgeCommit(saved, finding, flags, sought);
    warn('--bisect takes one finding of a real server: name its folder, <run>/findings/<name>');
  } catch (error) {
    // Git would take the usual code of a usage error for an answer.
    if (!(error instanceof UsageError)) throw error;
    warn(error.message);
  }
  return END_BISECTION;
}

async function judgeCommit(
  saved: SavedFindings,
  finding: ContractFinding,
  flags: OutputFlags & ConfirmFlags,
  sought: Bisection,
): Promise<number> {
  // The version of the saved run would override the binary of this commit on the PATH.
  const { tidbVersion: _, ...where } = saved.where;
  const isEnough = ({ failed }: Rate): boolean => failed > 0 && !isAlsoOnBase(finding);
  try {
    const outcomes = await eachFinding({ ...saved, where }, flags, (one, work) =>
      repeatWithProgress(one, work, isEnough),
    );
    const [repeated] = outcomes.results;
    if (outcomes.interrupted || repeated === undefined) return END_BISECTION;
    const report = composeRepeated(saved, outcomes);
    const isPresent = presenceOf(finding, repeated);
    const answer =
      isPresent === undefined ? 'cannot be judged' : isPresent ? 'recurs' : 'is absent';
    const lines = [
      `the finding ${answer} on ${report.version}`,
      ...report.findings.flatMap(linesOf),
    ];
    printResult(flags, report, () => `${lines.join('\n')}\n`);
    if (isPresent === undefined) return SKIP_COMMIT;
    return Number(isPresent === (sought === 'regression'));
  } catch (error) {
    if (error instanceof Interrupted) return END_BISECTION;
    warn(`skipping this commit: ${error instanceof Error ? error.message : error}`);
    return SKIP_COMMIT;
  }
}

function isAlsoOnBase({ label }: ContractFinding): boolean {
  return label?.name === 'regression' && label.base.failed > 0;
}

/** Undefined if the repetitions cannot tell. */
export function presenceOf(
  finding: ContractFinding,
  { rate, obstacle, others }: Pick<Repeated, 'rate' | 'obstacle' | 'others'>,
): boolean | undefined {
  const { label, rate: saved, kind } = finding;
  if (label !== undefined && isAlsoOnBase(finding)) {
    const middle = (label.build.failed / label.build.of + label.base.failed / label.base.of) / 2;
    return rate.of < REPETITIONS ? undefined : rate.failed / rate.of > middle;
  }
  if (rate.failed > 0) return true;
  // This commit may have another name for the function in the signature.
  const mayBeRenamed = finding.stack && others.some((one) => one.startsWith(`${kind}: `));
  return obstacle !== undefined || !saved?.failed || mayBeRenamed ? undefined : false;
}
