import type { ComponentChildren, JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { levelRows } from '../../drawing/downsample.ts';
import type {
  MemoryReport,
  MemorySummary,
  Retraced,
  StatementQuotaAction,
  TrackedBytes,
  WorstStatement,
} from '../../model/run-report.ts';
import type { Backdrop, PageData } from '../../page-data.ts';
import { clockMs, span } from '../../virtual-time.ts';
import { bytes, count } from '../../wording.ts';
import { logLine } from '../log.tsx';
import { type Columns, Section, share, Table, textColumns } from '../parts.tsx';
import { Chart, type ChartLine, type ChartSpec } from './chart.tsx';
import { FullWidth, GUTTER, RIGHT_EDGE, type View } from './view.tsx';

/** Line colours of the nodes, in order. */
const NODE_COLOURS = ['--blue', '--green', '--node', '--soft'];

/** Memory of statements against their quota, the actions taken, and the worst statement. */
export function Memory({ report, view }: PageData & { view: View }): JSX.Element | null {
  const { memory } = report;
  if (memory === undefined) return null;
  const { quota, actions, actionsMeasured: all } = memory;
  const hasProbe = report.configuration.some(
    ({ name, value }) => name === 'quota-probe' && value === 'on',
  );
  const hint = (
    <>
      Quota of most statements {bytes(quota)}
      {hasProbe && ' (the quota probe sets lower ones)'}; {actionCounts(report.summary.memory)}
      {actions.length < all && `(${count(actions.length)} of ${count(all)} drawn)`}
    </>
  );
  return (
    <Section id="memory" class="screen-only" title="Memory" hint={hint}>
      <Levels memory={memory} report={report} view={view} reach={0} />
      {memory.worst?.isCulprit === false && <MemoryCloseUp worst={memory.worst} />}
    </Section>
  );
}

/** Each action and how often it was taken, in the colour of its dots. */
export function actionCounts(memory: MemorySummary | undefined): ComponentChildren {
  const counts = Object.entries(memory?.actions ?? {}).map(([name, times]) => (
    <span key={name} class="count">
      {dot(name)} {name} {count(times)}
    </span>
  ));
  return counts.length === 0 ? 'no action was taken' : counts;
}

interface LevelsProps {
  readonly memory: MemoryReport;
  readonly report: Backdrop;
  readonly view: View;
  /** Minimum top of the scale, in bytes. */
  readonly reach: number;
}

/** A quota more than this many times the peak is not drawn: it would flatten all other lines. */
const FAR_ABOVE = 8;

/** Memory of the nodes' sessions over the run, against the quota, and each action. */
export function Levels({ memory, report, view, reach }: LevelsProps): JSX.Element {
  const spec = useMemo(() => ({ ...levels(memory), reach }), [memory, reach]);
  return <Chart spec={spec} report={report} view={view} />;
}

function levels(memory: MemoryReport): ChartSpec {
  const { atUs, nodes } = levelRows(memory);
  const lines: ChartLine[] = nodes.map(({ node, values }, i) => ({
    name: node,
    colour: NODE_COLOURS[i % NODE_COLOURS.length] as string,
    values,
  }));
  const held = [...memory.levels, ...memory.actions].map(({ consumed }) => consumed);
  const most = held.reduce((a, b) => Math.max(a, b), 0);
  if (memory.quota <= most * FAR_ABOVE) {
    const quota = { name: 'quota per statement', colour: '--ink', dashed: true };
    lines.push({ ...quota, values: atUs.map(() => memory.quota) });
  }
  const marks = memory.actions.map(({ atUs, action, consumed }) => ({
    atUs,
    value: consumed,
    colour: colourOf(action),
  }));
  const name = `tracked memory: peak per ${memory.levelUs / 1e6} s`;
  return { name, kind: 'bytes', atUs, stepped: true, lines, marks };
}

/** Colour of each action, wherever it is drawn. */
const ACTION_COLOURS: Readonly<Record<string, string>> = {
  'rate-limit': '--blue',
  delegate: '--purple',
  spill: '--green',
  'sort-spill': '--green',
  'agg-spill': '--green',
  log: '--soft',
  cancel: '--vermilion',
  'server-kill': '--mark',
};

const colourOf = (action: string): string => ACTION_COLOURS[action] ?? '--ink';
const dot = (action: string) => <span style={{ color: `var(${colourOf(action)})` }}>●</span>;

const HEIGHT = 150;
const TOP = 18;
const BOTTOM = 22;

/**
 * Details of one statement: its results, plan, quota actions, outcome and memory trackers. This is
 * the statement that the headline is about, or else the one that used most of its quota.
 */
export function MemoryCloseUp(props: { worst: WorstStatement; plan?: Retraced['plan'] }) {
  const { worst, plan } = props;
  const { node, connection, beganUs, maxConsumed, quota, peak } = worst;
  const Heading = worst.isCulprit ? 'h2' : 'h3';
  const part = quota > 0 ? `, ${percent(maxConsumed, quota)} of its quota` : '';
  return (
    <div class="worst">
      <Heading>
        {worst.isCulprit ? 'The statement' : 'Worst statement'}: {bytes(maxConsumed)}
        {part}
      </Heading>
      <p class="soft">
        {node}, connection {connection}, from {clockMs(beganUs)} for {span(worst.endedUs - beganUs)}
        ; {endOf(worst)}
      </p>
      <pre>{worst.sql.trim()}</pre>
      {worst.answers && <Table class="answers" columns={RESULT_COLUMNS} rows={[worst.answers]} />}
      {plan !== undefined && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: must be scrollable by keyboard.
        <div class="scroll" tabIndex={0}>
          <Table class="plan" columns={textColumns(plan.columns)} rows={plan.rows} />
        </div>
      )}
      {worst.actions.length > 1 && <FullWidth draw={(width) => actionChart(worst, width)} />}
      <div class="pair">
        {peak !== undefined && <Peak peak={peak} isLeft={worst.isLeft} />}
        {worst.actions.length > 0 && <ActionTable worst={worst} />}
      </div>
      {worst.logs.length > 0 && (
        <details>
          <summary>Log of {node}, from the first action to the end of the statement</summary>
          <div class="log mono">{worst.logs.map(logLine)}</div>
        </details>
      )}
    </div>
  );
}

const RESULT_COLUMNS: Columns<readonly string[]> = [
  ['result with this quota', 'invalid', ([limited]) => limited],
  ['without a quota', '', ([, unlimited]) => unlimited],
];

function endOf({ errorCode, errorText, maxDisk, isLeft }: WorstStatement): string {
  const disk = maxDisk > 0 ? `it spilled ${bytes(maxDisk)} to disk; ` : '';
  if (isLeft) return `${disk}it ended without releasing this memory`;
  if (errorText === undefined) return `${disk}it succeeded`;
  const code = errorCode === undefined ? '' : `error ${errorCode}: `;
  return `${disk}it failed with ${code}${errorText}`;
}

/** Rounds down, as the quota checks do, so that the page and the finding agree. */
function percent(part: number, whole: number): string {
  return `${Math.floor((part / whole) * 100)} %`;
}

/** Plots the tracked bytes at each action as a dot, labelled with the remaining tokens. */
function actionChart(worst: WorstStatement, width: number): JSX.Element {
  const { actions, quota, endedUs } = worst;
  const fromUs = actions[0]?.atUs ?? worst.beganUs;
  const most = Math.max(quota, ...actions.map(({ consumed }) => consumed)) * 1.1;
  const x = (atUs: number): number => ((atUs - fromUs) / Math.max(1, endedUs - fromUs)) * width;
  const y = (held: number): number => TOP + (1 - held / most) * (HEIGHT - TOP - BOTTOM);
  const line = actions.map(({ atUs, consumed }) => `${x(atUs)},${y(consumed)}`).join(' ');
  const label = (text: string | number, left: number, top: number, anchor = 'end') => (
    <text class="soft" x={left} y={top} text-anchor={anchor}>
      {text}
    </text>
  );
  const outerWidth = GUTTER + width + RIGHT_EDGE;
  return (
    <svg width={outerWidth} height={HEIGHT} role="img" aria-label="memory at each action">
      <g transform={`translate(${GUTTER},0)`}>
        <line x2={width} y1={y(0)} y2={y(0)} stroke="var(--line)" />
        <line x2={width} y1={y(quota)} y2={y(quota)} stroke="var(--ink)" stroke-dasharray="5 4" />
        {label(bytes(quota), -10, y(quota) + 4)}
        {label(0, -10, y(0) + 4)}
        <polyline points={line} fill="none" stroke="var(--soft)" />
        {actions.map(({ action, tokensLeft, atUs, consumed }, i) => (
          <g key={i} transform={`translate(${x(atUs)},${y(consumed)})`}>
            <title>{`${clockMs(atUs)} ${action}, ${bytes(consumed)}`}</title>
            <circle r={action === 'cancel' ? 5.5 : 4} fill={`var(${colourOf(action)})`} />
            {tokensLeft !== undefined && label(tokensLeft, 0, -8, 'middle')}
          </g>
        ))}
        {label(clockMs(fromUs), 0, HEIGHT - 6, 'start')}
        {label(clockMs(endedUs), width, HEIGHT - 6)}
      </g>
    </svg>
  );
}

function ActionTable({ worst }: { worst: WorstStatement }): JSX.Element {
  const hasTokens = worst.actions.some(({ tokensLeft }) => tokensLeft !== undefined);
  const columns: Columns<StatementQuotaAction> = [
    ['at', 'tight', ({ atUs }) => clockMs(atUs)],
    ['action', 'tight', ({ action }) => [dot(action), ` ${action}`]],
    hasTokens && ['tokens', 'num', ({ tokensLeft }) => tokensLeft],
    ['tracked', 'num tight', ({ consumed }) => bytes(consumed)],
    ['of quota', 'num tight', ({ consumed }) => percent(consumed, worst.quota)],
  ];
  return (
    <div class="scroll">
      <Table columns={columns} rows={worst.actions} />
    </div>
  );
}

/** The memory trackers at the peak, with one bar each. */
function Peak({ peak, isLeft }: { peak: TrackedBytes; isLeft: boolean }): JSX.Element {
  type Row = TrackedBytes & { readonly depth: number };
  const rowsOf = (tracker: TrackedBytes, depth: number): Row[] => [
    { ...tracker, depth },
    ...tracker.children.flatMap((child) => rowsOf(child, depth + 1)),
  ];
  const name = (row: Row) => <span style={{ paddingLeft: `${row.depth * 16}px` }}>{row.name}</span>;
  const columns: Columns<Row> = [
    [isLeft ? 'after it ended' : 'at the peak', 'tight', name],
    ['tracked', 'num tight', (row) => bytes(row.consumed)],
    [
      '',
      'wide',
      (row) => <div class="bar" style={{ width: share(row.consumed, peak.consumed) }} />,
    ],
  ];
  return <Table class="peak" columns={columns} rows={rowsOf(peak, 0)} />;
}
