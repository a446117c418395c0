import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { Scenario } from '../../checker/contract/scenario.ts';
import type { FindingOrigin } from '../model/finding-origin.ts';
import { oneLine } from '../text/terminal.ts';
import { describeRate, extraStepOf, serverNeedsOf, whereToLook } from './finding-words.ts';

export const CLIENT_COMMAND =
  'mysql --comments --force -h 127.0.0.1 -P 4000 -u root test < repro.sql';

/** `repro.sql`: the statements of a finding, with what they need and show as comments. */
export function reproScript(finding: ContractFinding, origin: FindingOrigin): string {
  const { signature, expected, observed, scenario } = finding;
  const comments = [
    signature,
    `${origin.version}: ${describeRate(finding)}`,
    ...howToRepeat(finding, origin),
    `Expected: ${expected}`,
    `Observed: ${observed}`,
    origin.isSimulated ? [] : (whereToLook(finding) ?? []),
  ];
  const statements = scenario === undefined ? [] : statementsOf(finding, scenario);
  return `${[...comments.flat().map((text) => `-- ${oneLine(text)}`), ...statements].join('\n')}\n`;
}

function howToRepeat(finding: ContractFinding, origin: FindingOrigin): string[] {
  const extraStep = extraStepOf(finding);
  const repeat = `This repeats it: ${repeatCommand(finding, origin)}`;
  if (origin.isSimulated) {
    const caveat =
      "It was found on the simulated cluster, and may need that run's settings and tables.";
    return [caveat, ...(extraStep ? [extraStep] : []), repeat];
  }
  const run = `Run it on an empty database: ${CLIENT_COMMAND}`;
  return [...serverNeedsOf(finding), extraStep === undefined ? run : `${extraStep} ${repeat}`];
}

export function repeatCommand({ scenario, name }: ContractFinding, origin: FindingOrigin): string {
  if (origin.isSimulated) {
    return origin.isSweep ? origin.command : `npx wavetank replay ${origin.quotedFolder}`;
  }
  const isRepeatable = scenario !== undefined && scenario.lacksRows !== true;
  return isRepeatable
    ? `npx wavetank replay ${origin.quotedFolder}/findings/${name}`
    : origin.command;
}

/** Each statement with its semicolon. A wrong result follows the right one. */
export function statementsOf({ kind }: ContractFinding, scenario: Scenario): string[] {
  const { setup, settings, past, sql, contents, quotaBytes, protocol = 'text', server } = scenario;
  const globals = server?.globals ?? [];
  const statement = protocol === 'text' ? sql : 'EXECUTE s';
  const isCompared = kind === 'wrong result';
  const checksum = isCompared && contents !== undefined ? [contents] : [];
  const end = past.length > 0 ? ['ROLLBACK'] : [];
  const rowCount = (name: string): string[] =>
    isCompared ? [`SELECT FOUND_ROWS() AS ${name}`] : [];
  return [
    ...globals.map((assignment) => `SET GLOBAL ${assignment}`),
    ...setup,
    ...settings,
    ...(protocol === 'text' ? [] : [`PREPARE s FROM '${sql.replaceAll(/['\\]/g, '\\$&')}'`]),
    ...(isCompared
      ? [...past, ...checksum, statement, ...rowCount('expected_rows'), ...checksum, ...end]
      : []),
    ...past,
    ...(scenario.event === 'time limit' ? [`SET max_execution_time = ${scenario.eventAt}`] : []),
    `SET tidb_mem_quota_query = ${quotaBytes}`,
    statement,
    'SET tidb_mem_quota_query = DEFAULT',
    ...rowCount('observed_rows'),
    ...checksum,
    ...(kind === 'session panic' ? ['SELECT @@tidb_current_ts'] : []),
    ...end,
    ...globals.map((assignment) => `SET GLOBAL ${assignment.replace(/=.*/, '= DEFAULT')}`),
  ].map(terminated);
}

/** A statement of a user may end in a comment. */
function terminated(sql: string): string {
  return /(?:--|#)[^\n]*$/.test(sql) ? `${sql}\n;` : `${sql};`;
}
