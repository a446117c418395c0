import { join } from 'node:path';
import { counted } from '../../../base/counted.ts';
import type { ContractFinding, Rate } from '../../../checker/contract/finding.ts';
import type { ConfirmFlags } from '../../../commands/shared/confirm.ts';
import { printResult } from '../../../commands/shared/output.ts';
import type { SavedFindings } from '../../../commands/shared/saved-findings.ts';
import type {
  RepeatedFinding,
  RepeatedFindings,
} from '../../../reports/model/repeated-findings.ts';
import { oneLine } from '../../../reports/terminal/terminal.ts';
import { describeLabel } from '../../../reports/wording/base-answer.ts';
import type { Label } from '../../../rules/label.ts';
import type { OutputFlags } from '../../../runner/request/common-flags.ts';
import { EXIT } from '../../../runner/store/exit-code.ts';
import { FILES } from '../../../runner/store/run-folder.ts';
import { eachFinding, type FindingWork } from './each-finding.ts';
import type { Repeated } from './repeater.ts';
import { REPETITIONS, repetitionsFor } from './repetitions.ts';

const NO_SAVED_RATE =
  'its script has no saved rate, so a pass shows no fix: run shrink on the defective server first';

/**
 * As for a simulated run, the exit code is 0 if the failure recurs, and 1 if it does not. With
 * `--expect-fixed` it is that of the verdict.
 *
 * @param compare labels findings by their names, once the servers of the repetitions have stopped
 */
export async function replayFindings(
  saved: SavedFindings,
  flags: OutputFlags & ConfirmFlags & { readonly expectFixed?: boolean },
  compare?: () => Promise<ReadonlyMap<string, Label>>,
): Promise<number> {
  const outcomes = await eachFinding(saved, flags, async (finding, work) => {
    const repeated = await repeatWithProgress(finding, work);
    const isUnproven =
      flags.expectFixed && finding.rate === undefined && repeated.rate.failed === 0;
    return isUnproven ? { obstacle: NO_SAVED_RATE, ...repeated } : repeated;
  });
  const report = composeRepeated(
    saved,
    outcomes,
    outcomes.interrupted ? undefined : await compare?.(),
  );
  const recurring = report.findings.filter(({ rate }) => rate.failed > 0).length;
  const headline = `${recurring} of ${counted(saved.findings.length, 'finding')} recurred on ${report.version} (${report.verdict})`;
  const lines = [oneLine(headline), ...report.findings.flatMap(linesOf)];
  printResult(flags, report, () => `${lines.join('\n')}\n`);
  if (flags.expectFixed || report.verdict === 'unknown') return EXIT[report.verdict];
  return report.verdict === 'invalid' ? EXIT.valid : EXIT.invalid;
}

export function repeatWithProgress(
  finding: ContractFinding,
  { repeater, showProgress }: FindingWork,
  isDecided?: (rate: Rate) => boolean,
): Promise<Repeated> {
  let rate: Rate = { failed: 0, of: 0 };
  showProgress(() => {
    const { failed, of } = rate;
    const planned = failed === 0 ? repetitionsFor(finding.rate) : Math.max(REPETITIONS, of);
    const parts = [`${of} of ${planned} repetitions`, `${failed} failed`];
    return { parts, done: of / (planned + 1) };
  });
  const watch = (now: Rate): void => {
    rate = now;
  };
  return repeater.repeat(finding, watch, isDecided);
}

export function composeRepeated(
  saved: SavedFindings,
  {
    version,
    results,
    interrupted,
  }: Pick<RepeatedFindings, 'version' | 'interrupted'> & { readonly results: readonly Repeated[] },
  labels?: ReadonlyMap<string, Label>,
): RepeatedFindings {
  const findings = results.map(
    ({ finding: { signature, name, rate: savedRate }, rate, others, obstacle }) => ({
      signature,
      folder: join(saved.folder, FILES.findings, name),
      rate,
      ...(savedRate && { savedRate }),
      others,
      ...(obstacle && { obstacle }),
      ...(labels?.has(name) && { label: labels.get(name) as Label }),
    }),
  );
  const hasFailed = findings.some(({ rate, others }) => rate.failed + others.length > 0);
  // A script that did not fail on the faulty server proves no fix.
  const isUndecided =
    interrupted || findings.some(({ obstacle, savedRate }) => obstacle || savedRate?.failed === 0);
  const verdict = hasFailed ? 'invalid' : isUndecided ? 'unknown' : 'valid';
  return { schema: 'wavetank.findings/1', verdict, version, interrupted, findings };
}

export function linesOf({
  signature,
  rate,
  savedRate,
  others,
  obstacle,
  label,
}: RepeatedFinding): string[] {
  const before = savedRate === undefined ? '' : ` (saved: ${savedRate.failed} of ${savedRate.of})`;
  const details = [
    ...(rate.of > 0
      ? [`failed in ${rate.failed} of ${counted(rate.of, 'repetition')}${before}`]
      : []),
    ...(obstacle === undefined
      ? []
      : [`${rate.of > 0 ? 'undecided' : 'not repeated'}: ${obstacle}`]),
    ...(label ? [describeLabel(label)] : []),
    ...others.map((other) => `also: ${other}`),
  ];
  return [oneLine(signature), ...details.map((line) => `  ${oneLine(line)}`)];
}
