import { count, counted } from '../../base/counted.ts';
import { clockMs } from '../../base/virtual-time.ts';
import type {
  Component,
  DifferingRows,
  Evidence,
  InvolvedTransaction,
  WaitLink,
} from '../../rules/evidence.ts';
import type { Headline } from '../model/run-summary.ts';
import { oneLine, shortened } from '../terminal/terminal.ts';

export const COMPONENT_NAMES: Readonly<Record<Component, string>> = {
  raft: 'Raft',
  region: 'regions and replicas',
  pd: 'PD and timestamps',
  transaction: 'transactions',
  gc: 'garbage collection',
  sql: 'SQL execution',
  memory: 'memory control',
  client: 'commit acknowledgement',
  application: 'the application',
  server: 'the server process',
  unknown: 'an unknown component',
};

const LABEL_COLUMNS = 14;
/** Maximum characters of a script that is printed. */
const SCRIPT_SHOWN = 2500;

/** `cause in Raft: tikv-2, region 1`, or `symptom; the faulty component is not known`. */
export function locationOf({ kind, component, nodes = [], region }: Evidence): string {
  const places = [...nodes, ...(region === undefined ? [] : [`region ${region}`])].join(', ');
  const where = places === '' ? '' : ` (${places})`;
  if (component === 'unknown') return `${kind}${where}; the faulty component is not known`;
  return `${kind} in ${COMPONENT_NAMES[component]}${where}`;
}

/** The evidence of a headline, after the cause or the suspect that a replay found, if any. */
export function headlineLines(headline: Headline | undefined): string[] {
  if (headline?.evidence === undefined) return [];
  const { sentence, symptom, suspect, evidence } = headline;
  const [label, step] = symptom === undefined ? ['suspect', suspect] : ['traced to', sentence];
  const traced = step === undefined ? [] : [`${label.padEnd(LABEL_COLUMNS)}${oneLine(step)}`];
  return [...traced, ...evidenceLines(evidence)];
}

/** The evidence as labelled lines, for a terminal, JUnit and the summary of a soak. */
export function evidenceLines(evidence: Evidence): string[] {
  const { expected, observed, note, subRule, keys = [], statement, rows } = evidence;
  const { transactions = [], wait = [] } = evidence;
  const groups: [label: string, lines: readonly string[]][] = [
    ['finding', [locationOf(evidence)]],
    ['rule', subRule === undefined ? [] : [subRule]],
    ['expected', [expected]],
    ['observed', [observed]],
    ['note', note === undefined ? [] : [note]],
    ['keys', keys.length === 0 ? [] : [keys.join(', ')]],
    ['transactions', transactions.map(describeTransaction)],
    ['statement', statement === undefined ? [] : [shortened(oneLine(statement.sql))]],
    ['wait', wait.map(describeWait)],
    ['output', evidence.output ?? []],
    ['stack', evidence.stack ?? []],
    ['rows', rows === undefined ? [] : rowLines(rows)],
    ['script', scriptLines(evidence)],
  ];
  return groups.flatMap(([label, lines]) =>
    lines.map((line, at) => `${(at === 0 ? label : '').padEnd(LABEL_COLUMNS)}${oneLine(line)}`),
  );
}

function describeTransaction({
  name,
  role,
  startTs,
  readTs,
  commitTs,
}: InvolvedTransaction): string {
  const times = Object.entries({ start_ts: startTs, 'read at': readTs, commit_ts: commitTs })
    .flatMap(([label, ts]) => (ts === undefined ? [] : `${label} ${ts}`))
    .join(', ');
  return `${name} ${shortened(role)}${times === '' ? '' : ` (${times})`}`;
}

/** `tidb-0 has waited for a timestamp from pd-1 since 0:00:31.002 (12 attempts; latest: …)`. */
export function describeWait(link: WaitLink): string {
  const { waiter, waitsFor, on, sinceUs, attempts, lastError } = link;
  const retries = [
    ...(attempts === undefined ? [] : [counted(attempts, 'attempt')]),
    ...(lastError === undefined ? [] : [`latest: ${shortened(lastError)}`]),
  ].join('; ');
  const wait = `${waitsFor}${on === undefined ? '' : ` from ${on}`} since ${clockMs(sinceUs)}`;
  return `${waiter} has waited for ${wait}${retries === '' ? '' : ` (${retries})`}`;
}

/** A short script in full, ready to paste. */
function scriptLines({ script }: Evidence): readonly string[] {
  if (script === undefined) return [];
  const statements = script.filter((line) => !line.startsWith('--'));
  const place = `-- ${counted(statements.length, 'statement')}, saved with the run as mismatch.sql`;
  return statements.join().length > SCRIPT_SHOWN ? [place] : [place, ...statements];
}

/** As in a diff: `-` marks an expected row, `+` an observed one. */
function rowLines({ title, columns, rows, total }: DifferingRows): string[] {
  const marked = rows.flatMap(({ expected, observed }) => [
    ...(expected === undefined ? [] : [['-', ...expected]]),
    ...(observed === undefined ? [] : [['+', ...observed]]),
  ]);
  const table = [[' ', ...columns], ...marked].map((row) => row.map((cell) => shortened(cell, 40)));
  const widthOf = (column: number): number =>
    Math.max(...table.map((row) => row[column]?.length ?? 0));
  const lines = table.map((row) => row.map((cell, at) => cell.padEnd(widthOf(at))).join('  '));
  const more = total > rows.length ? [`and ${count(total - rows.length)} more`] : [];
  return [`${title} (- expected, + observed)`, ...lines.map((line) => line.trimEnd()), ...more];
}
