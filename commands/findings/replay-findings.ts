import { join } from 'node:path';
import { counted } from '../../base/counted.ts';
import type { RepeatedFinding, RepeatedFindings } from '../../reports/model/repeated-findings.ts';
import { oneLine } from '../../reports/text/terminal.ts';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import type { Repeated } from '../../runner/servers/findings/repeater.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { FILES } from '../../runner/store/run-folder.ts';
import type { ConfirmFlags } from '../shared/confirm.ts';
import { printResult } from '../shared/output.ts';
import { eachFinding } from './each-finding.ts';
import type { SavedFindings } from './saved-findings.ts';

/** As for a simulated run, the exit code is 0 if the failure recurs, and 1 if it does not. */
export async function replayFindings(
  saved: SavedFindings,
  flags: OutputFlags & ConfirmFlags,
): Promise<number> {
  const outcomes = await eachFinding(saved, flags, (repeater, finding) => repeater.repeat(finding));
  const report = composeRepeated(saved, outcomes);
  const recurring = report.findings.filter(({ rate }) => rate.failed > 0).length;
  const headline = `${recurring} of ${counted(saved.findings.length, 'finding')} recurred on ${report.version} (${report.verdict})`;
  const lines = [oneLine(headline), ...report.findings.flatMap(linesOf)];
  printResult(flags, report, () => `${lines.join('\n')}\n`);
  if (report.verdict === 'unknown') return EXIT.unknown;
  return report.verdict === 'invalid' ? EXIT.valid : EXIT.invalid;
}

export function composeRepeated(
  saved: SavedFindings,
  {
    version,
    results,
    interrupted,
  }: Pick<RepeatedFindings, 'version' | 'interrupted'> & { readonly results: readonly Repeated[] },
): RepeatedFindings {
  const findings = results.map(
    ({ finding: { signature, name, rate: savedRate }, rate, others, obstacle }) => ({
      signature,
      folder: join(saved.folder, FILES.findings, name),
      rate,
      ...(savedRate && { savedRate }),
      others,
      ...(obstacle && { obstacle }),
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
}: RepeatedFinding): string[] {
  const before = savedRate === undefined ? '' : ` (saved: ${savedRate.failed} of ${savedRate.of})`;
  const outcome =
    obstacle === undefined
      ? `failed in ${rate.failed} of ${counted(rate.of, 'repetition')}${before}`
      : `not repeated: ${obstacle}`;
  const details = [outcome, ...others.map((other) => `also: ${other}`)];
  return [oneLine(signature), ...details.map((line) => `  ${oneLine(line)}`)];
}
