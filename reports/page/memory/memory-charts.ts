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
import { ENDINGS, type Look } from './endings.tsx';

/** A quota more than this many times the peak is not drawn: it would flatten all other lines. */
const FAR_ABOVE = 8;
/** Top of the scale in percent. One chunk of rows can be many times a tiny quota. */
const MOST_PERCENT = 300;

/** The share of its quota at which a HashAgg begins to spill. */
export const SOFT_LIMIT = 0.8;

/** Memory of each node's statements together. No quota applies to that sum, so none is drawn. */
export function nodesChart(memory: MemoryReport): ChartSpec {
  const { atUs, nodes } = levelRows(memory);
  const lines = inColours(nodes.map(({ node, values }) => ({ name: node, values })));
  const ofNode = memory.actions.filter(({ quota }) => !quota);
  const name = `Memory of all statements of a node together, peak per ${span(memory.levelUs)}`;
  const marks = marksOf(ofNode, ({ consumed }) => consumed);
  return { name, kind: 'bytes', atUs, stepped: true, lines, marks };
}

/**
 * Each action against the quota of its own statement, because the quota probe and the readers set
 * lower ones. Undefined without such an action.
 */
export function actionsChart(memory: MemoryReport): ChartSpec | undefined {
  const actions = memory.actions.filter(({ quota }) => quota);
  if (actions.length === 0) return undefined;
  const { atUs } = levelRows(memory);
  const hasSoftLimit = actions.some(({ action }) => action === 'agg-spill');
  return {
    name: 'Each action against the quota of its statement',
    kind: 'percent',
    atUs,
    stepped: true,
    limit: MOST_PERCENT,
    lines: [
      { ...quotaLine(atUs, 100), lasts: true },
      ...(hasSoftLimit ? [softLimitLine(atUs.map(() => 100))] : []),
    ],
    marks: marksOf(actions, ({ consumed, quota = 1 }) => (100 * consumed) / quota),
  };
}

/** Leaves out what a lowered quota or the server limit has triggered. */
function withoutProvoked(memory: MemoryReport): MemoryReport {
  const isOwn = ({ action, quota = memory.quota }: QuotaAction): boolean =>
    action !== 'server-kill' && quota === memory.quota;
  return { ...memory, actions: memory.actions.filter(isOwn) };
}

/** The peaks of all nodes as one curve over the whole run, with each panic. */
export function growthChart(memory: MemoryReport, untilUs: number): ChartSpec {
  const height = 140;
  const panics = memory.actions.filter(({ action }) => action === PANIC);
  // Statements with quotas of their own cannot be compared in bytes.
  if (panics.some(({ quota = memory.quota }) => quota !== memory.quota)) {
    return { ...(actionsChart(memory) ?? nodesChart(memory)), height };
  }
  const { intervalUs, atUs, peaks } = memoryGrowth(memory, untilUs);
  return {
    name: `Memory of statements, peak per ${span(intervalUs)}`,
    kind: 'bytes',
    height,
    atUs,
    stepped: true,
    lines: [
      { name: 'all statements of a node together', colour: '--blue', values: peaks, filled: true },
      { ...quotaLine(atUs, memory.quota), name: `quota of one statement: ${bytes(memory.quota)}` },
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

/** A verification with the height of its mark. */
interface VerificationPoint extends DrawnVerification {
  readonly value: number;
}

export interface VerificationMarks extends Look {
  readonly points: readonly VerificationPoint[];
}

/** The marks of the verifications by their ending, and each one's quota if that is on the scale. */
export function verificationMarks(all: readonly DrawnVerification[]): {
  readonly marks: readonly VerificationMarks[];
  readonly quotas: readonly (number | null)[];
} {
  // A cancellation shows that the quota was reached, also if the peak was not observed.
  const points = all.flatMap((one) => {
    const isAtQuota = ['spilled', 'cancelled', 'panicked'].includes(one.endings[0]);
    const value = one.memoryBytes ?? (isAtQuota ? one.quotaBytes : undefined);
    return value === undefined ? [] : { ...one, value };
  });
  const most = points.reduce((top, { value }) => Math.max(top, value), 0);
  const isOnScale = ({ quotaBytes }: DrawnVerification): boolean =>
    quotaBytes > 0 && quotaBytes <= most * FAR_ABOVE;
  const hasQuotaLine = all.some(isOnScale);
  // Real servers repeat a cancelled verification under their own quota, to get its total.
  const kinds = groupBy(points, (point) => {
    const name = point.endings.map((one) => ENDINGS[one].name).join(' or ');
    return hasQuotaLine && !isOnScale(point) ? `${name}, under a far larger quota` : name;
  });
  return {
    marks: [...kinds].map(([name, same]) => ({
      ...ENDINGS[same[0].endings[0]],
      ...(hasQuotaLine && !isOnScale(same[0]) && { symbol: '○' }),
      name,
      points: same,
    })),
    quotas: all.map((one) => (isOnScale(one) ? one.quotaBytes : null)),
  };
}

/** Each verification of the ledger as a mark against its quota; undefined if none was observed. */
export function verificationChart(all: readonly DrawnVerification[]): ChartSpec | undefined {
  const { marks, quotas } = verificationMarks(all);
  if (marks.length === 0) return undefined;
  const lastQuota = all.at(-1)?.quotaBytes ?? 0;
  const quotaName = quotas.some(Boolean)
    ? 'quota'
    : `quota: ${lastQuota ? `${bytes(lastQuota)}, off the scale` : 'none'}`;
  return {
    name: 'Peak memory of the query that sums all balances',
    kind: 'bytes',
    atUs: all.map(({ atUs }) => atUs),
    stepped: true,
    hasFaultBands: true,
    lines: [
      { name: quotaName, colour: '--ink', dashed: true, lasts: true, values: quotas },
      ...(all.some(hasSpilledBelowQuota) ? [softLimitLine(quotas)] : []),
    ],
    marks,
  };
}

export function hasSpilledBelowQuota({
  endings,
  memoryBytes,
  quotaBytes,
}: DrawnVerification): boolean {
  return endings[0] === 'spilled' && memoryBytes !== undefined && memoryBytes < quotaBytes;
}

export const SOFT_LIMIT_NAME = 'soft limit: a HashAgg may spill from 80 %';

function softLimitLine(quotas: readonly (number | null)[]): ChartLine {
  const values = quotas.map((quota) => quota && SOFT_LIMIT * quota);
  return { name: SOFT_LIMIT_NAME, colour: '--spill', dashed: true, lasts: true, values };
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
