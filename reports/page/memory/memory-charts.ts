import { groupBy } from '../../../base/group-by.ts';
import { span } from '../../../base/virtual-time.ts';
import { levelRows } from '../../drawing/downsample.ts';
import { memoryGrowth } from '../../drawing/memory-growth.ts';
import type { DrawnVerification } from '../../drawing/verifications.ts';
import type { MemoryReport, QuotaAction } from '../../model/memory-report.ts';
import { PANIC } from '../../wording/panics.ts';
import { bytes } from '../../wording/wording.ts';
import {
  type ChartLine,
  type ChartMarks,
  type ChartSpec,
  inColours,
} from '../charts/chart-spec.ts';
import { lookOf } from './actions.tsx';
import { ENDINGS } from './endings.tsx';

/** A quota more than this many times the peak is not drawn: it would flatten all other lines. */
const FAR_ABOVE = 8;
/** Top of the scale in percent. One chunk of rows can be many times a tiny quota. */
const MOST_PERCENT = 300;

/** Memory of each node's statements in bytes, against the quota, with each action. */
export function bytesChart(memory: MemoryReport): ChartSpec {
  const { atUs, nodes } = levelRows(memory);
  const lines = inColours(nodes.map(({ node, values }) => ({ name: node, values })));
  const most = [...memory.levels, ...memory.actions].reduce((a, b) => Math.max(a, b.consumed), 0);
  if (memory.quota <= most * FAR_ABOVE)
    lines.push({ ...quotaLine(atUs, memory.quota), name: 'quota of one statement' });
  const marks = marksOf(memory.actions, ({ consumed }) => consumed);
  const name = `Memory of all statements of a node, peak per ${span(memory.levelUs)}`;
  return { name, kind: 'bytes', atUs, stepped: true, lines, marks };
}

/**
 * Memory as a percentage of the quota. Each action is placed by the quota of its own statement,
 * because the quota probe and the readers set lower ones.
 */
function shareOfQuotaChart(memory: MemoryReport): ChartSpec {
  if (memory.actions.some(({ quota }) => quota === undefined)) return bytesChart(memory);
  const { atUs, nodes } = levelRows(memory);
  const peaks = atUs.map((_, row) => Math.max(...nodes.map(({ values }) => values[row] ?? 0)));
  const values = peaks.map((peak) => (100 * peak) / memory.quota);
  const marks = marksOf(
    memory.actions,
    ({ consumed, quota }) => (100 * consumed) / (quota || memory.quota),
  );
  return {
    name:
      marks.length === 0
        ? 'Memory against the quota'
        : 'Memory, and each action against its statement’s quota',
    kind: 'percent',
    atUs,
    stepped: true,
    limit: MOST_PERCENT,
    lines: [
      {
        name: `all statements of a node, of ${bytes(memory.quota)}`,
        colour: '--blue',
        values,
        filled: true,
      },
      quotaLine(atUs, 100),
    ],
    marks,
  };
}

/** Leaves out what a lowered quota or the server limit has triggered. */
export function withoutProvoked(memory: MemoryReport): MemoryReport {
  return { ...memory, actions: memory.actions.filter((one) => !isProvoked(one, memory)) };
}

function isProvoked({ action, quota }: QuotaAction, memory: MemoryReport): boolean {
  return action === 'server-kill' || (quota !== undefined && quota !== memory.quota);
}

/** Undefined without such an action. A kill by the server limit is drawn on the limit. */
export function provokedChart(memory: MemoryReport): ChartSpec | undefined {
  const provoked = memory.actions.filter((one) => isProvoked(one, memory));
  if (provoked.length === 0) return undefined;
  const { atUs } = levelRows(memory);
  return {
    name: 'Provoked breaches: each action against its lowered quota or the server limit',
    kind: 'percent',
    atUs,
    stepped: true,
    limit: MOST_PERCENT,
    lines: [{ ...quotaLine(atUs, 100), name: 'limit' }],
    marks: marksOf(provoked, ({ consumed, quota }) => (quota ? (100 * consumed) / quota : 100)),
  };
}

/** The peaks of all nodes as one curve over the whole run, with each panic. */
export function growthChart(memory: MemoryReport, untilUs: number): ChartSpec {
  const height = 140;
  const panics = memory.actions.filter(({ action }) => action === PANIC);
  // Statements with quotas of their own cannot be compared in bytes.
  if (panics.some(({ quota = memory.quota }) => quota !== memory.quota)) {
    return { ...shareOfQuotaChart(memory), height };
  }
  const { intervalUs, atUs, peaks } = memoryGrowth(memory, untilUs);
  return {
    name: `Memory of statements, peak per ${span(intervalUs)}`,
    kind: 'bytes',
    height,
    atUs,
    stepped: true,
    lines: [
      { name: 'tracked', colour: '--blue', values: peaks, filled: true },
      { ...quotaLine(atUs, memory.quota), name: `quota of ${bytes(memory.quota)}` },
    ],
    marks: marksOf(panics, ({ consumed }) => consumed),
  };
}

/**
 * The ledger's verifications, or else all statements, with each panic and each cancellation that no
 * lowered quota has provoked.
 */
export function endingsChart(
  memory: MemoryReport,
  verifications: readonly DrawnVerification[],
  untilUs: number,
): ChartSpec {
  const ofVerifications = verificationChart(verifications);
  if (ofVerifications !== undefined) return ofVerifications;
  const own = withoutProvoked(memory);
  const endings = own.actions.filter(({ action }) => action === PANIC || action === 'cancel');
  const curve = growthChart(own, untilUs);
  // A curve in percent has its own marks.
  if (curve.kind !== 'bytes') return curve;
  return { ...curve, marks: marksOf(endings, ({ consumed }) => consumed) };
}

/** Each verification of the ledger as a mark against its quota; undefined if none was observed. */
export function verificationChart(all: readonly DrawnVerification[]): ChartSpec | undefined {
  // An error shows that the quota was reached, also if the peak was not observed.
  const points = all.flatMap(({ atUs, endings, quotaBytes, memoryBytes }) => {
    const value = memoryBytes ?? (endings[0] === 'completed' ? undefined : quotaBytes);
    return value === undefined ? [] : { atUs, endings, value };
  });
  if (points.length === 0) return undefined;
  const most = points.reduce((top, { value }) => Math.max(top, value), 0);
  const quotas = all.map(({ quotaBytes }) =>
    quotaBytes > 0 && quotaBytes <= most * FAR_ABOVE ? quotaBytes : null,
  );
  const lastQuota = all.at(-1)?.quotaBytes ?? 0;
  const quotaName = quotas.some(Boolean)
    ? 'quota'
    : `quota: ${lastQuota ? `${bytes(lastQuota)}, off the scale` : 'none'}`;
  const kinds = groupBy(points, ({ endings }) =>
    endings.map((one) => ENDINGS[one].name).join(' or '),
  );
  return {
    name: 'Peak memory of each verification',
    kind: 'bytes',
    atUs: all.map(({ atUs }) => atUs),
    stepped: true,
    hasFaultBands: true,
    lines: [{ name: quotaName, colour: '--ink', dashed: true, lasts: true, values: quotas }],
    marks: [...kinds].map(([name, same]) => ({
      ...ENDINGS[same[0].endings[0]],
      name,
      points: same,
    })),
  };
}

function quotaLine(atUs: readonly number[], value: number): ChartLine {
  return { name: 'quota', colour: '--ink', dashed: true, values: atUs.map(() => value) };
}

/** The most frequent kind comes first, so that it does not cover the rarer ones. */
function marksOf(
  actions: readonly QuotaAction[],
  heightOf: (action: QuotaAction) => number,
): ChartMarks[] {
  return [...groupBy(actions, ({ action }) => lookOf(action).name).values()]
    .sort((a, b) => b.length - a.length)
    .map((same) => ({
      ...lookOf(same[0].action),
      points: same.map((action) => ({ atUs: action.atUs, value: heightOf(action) })),
    }));
}
