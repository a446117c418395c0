import { count } from '../../base/counted.ts';
import { clockMs } from '../../base/virtual-time.ts';
import type { RunReport } from '../model/run-report.ts';
import type { RunSummary } from '../model/run-summary.ts';
import { checkCounts } from '../summary/check-counts.ts';
import { fitted, joined, oneLine, painted, type TextOptions } from '../terminal/terminal.ts';
import { describeLargest } from '../wording/memory-words.ts';
import { clusterFacts } from '../wording/real-cluster.ts';
import { describeLeaderWaits, describeTsoOutages } from '../wording/recovery.ts';
import { wordingOf } from '../wording/target-wording.ts';
import {
  bytes,
  type CheckLine,
  describeOperations,
  failedLines,
  nameOfLine,
  VERDICT_SIGN,
} from '../wording/wording.ts';
import { headlineLines } from './evidence-text.ts';
import { resultLines } from './result-text.ts';
import { statementLines } from './statements-text.ts';

/**
 * Renders a run for a terminal: its {@link resultLines}, and with `verbose` before them its
 * counters, the checks that did not pass, and the evidence. Ends with a line feed.
 */
export function renderText(report: RunReport, options: TextOptions): string {
  const details = options.verbose === true && fitted(options, detailsOf(report, options));
  return joined([details, resultLines(report, options)], '\n\n');
}

function detailsOf(report: RunReport, options: TextOptions): string {
  const isPending = ({ verdict }: CheckLine): boolean =>
    report.running !== undefined && verdict === 'unknown';
  const failed = failedLines(report.checks)
    .filter((line) => !isPending(line))
    .map((line) => {
      const sign = painted(options, line.verdict, VERDICT_SIGN[line.verdict]);
      const when = line.atUs === undefined ? '' : ` at ${clockMs(line.atUs)}`;
      return `${sign} ${oneLine(nameOfLine(line))}${when}: ${oneLine(line.cause)}`;
    });
  const evidence = joined(headlineLines(report.headline));
  const isApplication = report.headline?.evidence?.component === 'application';
  const statements =
    isApplication && report.sequence ? joined(statementLines(report.sequence)) : '';
  return joined([counters(report), joined(failed), evidence, statements], '\n\n');
}

function counters(report: RunReport): string {
  const { summary } = report;
  const rows: [string, string][] = [
    ['run', `${summary.case}, ${summary.profile}, scale ${summary.scale}, ${summary.preset}`],
    ['seed', wordingOf(summary).seed(summary)],
    ...wordingOf(summary).times(summary),
    ['operations', describeOperations(summary)],
    ...pointRows(report),
    ...clusterRows(summary.cluster),
    ...clusterFacts(summary.servers),
    ['memory', memory(summary)],
    ['checks', checkCounts(report.checks, report.running !== undefined)],
  ];
  return rows.map(([name, value]) => `${name.padEnd(14)}${oneLine(value)}`).join('\n');
}

/** Names that fit on a line of 100 columns beside the label. */
const NAMES_PER_ROW = 3;

function inRows(label: string, names: readonly string[]): [string, string][] {
  const rows: [string, string][] = [];
  for (let at = 0; at < names.length; at += NAMES_PER_ROW) {
    rows.push([at === 0 ? label : '', names.slice(at, at + NAMES_PER_ROW).join(', ')]);
  }
  return rows;
}

/** The fault points that were on, each with the number of times that it fired if known. */
function pointRows({ faults, summary }: RunReport): [string, string][] {
  const on = new Set(faults.filter(({ fault }) => fault === 'point').map(({ target }) => target));
  const fired = summary.cluster?.faultPoints;
  const names = [...on]
    .sort()
    .map((name) => (fired ? `${name} ×${count(fired[name] ?? 0)}` : name));
  return inRows('fault points', names);
}

function clusterRows(c: RunSummary['cluster']): [string, string][] {
  if (c === undefined) return [];
  const counts = [
    `leader transfers ${c.leaderTransfers}`,
    `elections ${c.elections}`,
    `splits ${c.splits}`,
    `merges ${c.merges}`,
    `peer moves ${c.peerMoves}`,
    `TSO outages ${c.tsoOutages}`,
    ...(c.replicaReads === 0 ? [] : [`replica reads ${c.replicaReads}`]),
  ];
  return [
    ['cluster', counts.join(', ')],
    ['recovery', `${describeLeaderWaits(c)}; ${describeTsoOutages(c)}`],
  ];
}

function memory(summary: RunSummary): string {
  const { memory: used, peakMemoryBytes } = summary;
  const harness = `harness ${bytes(peakMemoryBytes)}`;
  if (used === undefined || used.quota === 0) return harness;
  return `one statement used ${describeLargest(summary)}; ${harness}`;
}
