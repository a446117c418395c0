/** The configuration that `init` writes in each kind of repository. */
import { readFileSync } from 'node:fs';
import { basename, extname, join } from 'node:path';
import { stringify } from 'yaml';
import { KNOWN_DEFECTS } from '../../checker/contract/finding.ts';
import { packageRoot } from '../../package-root.ts';
import { DEFAULT_CONFIG } from '../../runner/request/config-file.ts';
import { DEFAULTS } from '../../runner/settings/defaults.ts';
import type { OwnCase } from './own-cases.ts';

/** Wavetank's own configuration, whose scenarios every simulated night starts with. */
export const TEMPLATE = join(packageRoot(), DEFAULT_CONFIG);

/** The project's own cases share this wall time. */
const OWN_MINUTES = 10;
/** With the suffix of a duplicate, such a name is within the limit for a scenario. */
const NAME_CHARS = 30;

const SCENARIOS = /^scenarios:\n/m;
const EXPECTED = /^# Failures that are shown.*\nexpected-findings:\n/m;

const LOCAL_SCENARIOS = `  # The memory search and the other cases, in turn.
  all-cases:
    case: all
    for: 10m  # wall time
    max-unknown: 0.1%

  long-ledger:
    case: ledger
    preset: oom
    run-time: 20m
    require: [quota-breach]  # see: wavetank list situations
    for: 20m
    max-unknown: 5%

`;

function outLine(out: string): string {
  return out === DEFAULTS.out ? '' : `out: ${out}  # the results folder\n`;
}

export function simulatedConfig(cases: readonly OwnCase[], out: string): string {
  const template = readFileSync(TEMPLATE, 'utf8').replaceAll('\r\n', '\n');
  return template.replace(SCENARIOS, (key) => `${outLine(out)}${key}${ownScenarios(cases)}`);
}

/** For a release of TiDB on a local cluster. */
export function localConfig(cases: readonly OwnCase[], out: string): string {
  const template = simulatedConfig([], DEFAULTS.out);
  const [introduction] = template.split(SCENARIOS);
  const [expected] = EXPECTED.exec(template) ?? [];
  return [
    introduction,
    'target: local  # real PD, TiKV and TiDB: those on the PATH, or else the newest of TiUP\n',
    outLine(out),
    `\nscenarios:\n${ownScenarios(cases)}${LOCAL_SCENARIOS}`,
    `${expected}  - ${KNOWN_DEFECTS}\n`,
  ].join('');
}

/**
 * For a checkout of TiDB. A base makes a list of known defects unnecessary, and an entry could hide
 * a reverted fix.
 *
 * @param licence the header that `make check` demands of every file
 */
export function tidbConfig(licence: string, out: string): string {
  return `${licence}# What Wavetank tests; see: wavetank run --help-all
target: local  # the tidb-server on the PATH, with TiUP's PD and TiKV
${outLine(out)}
scenarios:
  # The memory search and the other cases, in turn.
  all-cases:
    case: all
    for: 1h  # wall time
    max-unknown: 0.1%
`;
}

/** A scenario for each case or application, as lines below `scenarios:`. */
export function ownScenarios(cases: readonly OwnCase[]): string {
  const minutes = Math.max(1, Math.floor(OWN_MINUTES / cases.length));
  const names = cases.map(({ file }) => nameOf(file));
  const lines = cases.map(({ file, isApplication }, at) => {
    const name = names[at] ?? '';
    const scenario = {
      case: file,
      // An application runs only on the simulation.
      ...(isApplication && { target: 'sim' }),
      for: `${minutes}m`,
      'max-unknown': '0.1%',
    };
    const text = stringify({ [names.indexOf(name) === at ? name : `${name}-${at + 1}`]: scenario });
    return `${text.replace(/^(?=.)/gm, '  ')}\n`;
  });
  return lines.join('');
}

/** The prefix keeps a file such as `reference.mjs` from taking the name of another scenario. */
function nameOf(file: string): string {
  const name = basename(file, extname(file)).replace(/[^\w-]/g, '-');
  return `our-${name.slice(0, NAME_CHARS)}`;
}
