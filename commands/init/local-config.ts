import { KNOWN_DEFECTS } from '../../checker/contract/finding.ts';
import { TIDB_RELEASE } from './workflows/nights.ts';

type Edit = readonly [pattern: string | RegExp, replacement: string];

/** Turns the default configuration into one for a release of TiDB on a local cluster. */
export function localConfig(template: string): string {
  return edited(template, [
    [
      'Every uncommented line states its default',
      'Except for the target and the findings, every uncommented line states its default',
    ],
    [', in virtual time', ''],
    [
      /^target: sim .*/m,
      'target: local           # real PD, TiKV and TiDB; sim: the simulated cluster',
    ],
    [/^expected-findings:$/m, `$&\n  - ${KNOWN_DEFECTS}`],
    [
      /^ {2}tidb-version: .*/m,
      `  # tidb-version: ${TIDB_RELEASE}  # default: those on the PATH, or else TiUP's newest`,
    ],
  ]);
}

function edited(template: string, edits: readonly Edit[]): string {
  return edits.reduce((text, [pattern, replacement]) => {
    const changed = text.replace(pattern, replacement);
    if (changed === text) throw new Error(`the template lacks ${pattern}`);
    return changed;
  }, template);
}
