/** Chooses the operations that a page embeds, so that it stays one small file. */
import type { Op } from '../../../checker/history.ts';
import type { RunReport } from '../../model/run-report.ts';

/** A history with more operations is embedded in part. */
export const OPERATIONS_EMBEDDED = 5000;
/** Operations on each side of one that a failure names, as far as there is room. */
const NEIGHBOURS = 100;
/** Longer lists and strings of a value are shortened; the final read returns whole tables. */
const ELEMENTS = 50;
const CHARACTERS = 2000;

/** The checks that name each operation, by its index. */
export function blamedOperations({ checks }: Pick<RunReport, 'checks'>): Map<number, string[]> {
  const blamed = new Map<number, string[]>();
  for (const { name, verdict, ops, affected } of checks) {
    if (verdict !== 'invalid') continue;
    for (const index of new Set([...ops, ...(affected?.ops ?? [])]))
      blamed.set(index, [...(blamed.get(index) ?? []), name]);
  }
  return blamed;
}

/** Those that a failure names, then their neighbours, then the first of the run; ascending. */
export function indicesToEmbed(report: Pick<RunReport, 'checks' | 'headline'>): number[] {
  const involved = report.headline?.evidence?.transactions?.flatMap(({ op }) => op ?? []) ?? [];
  const named = [...new Set([...involved, ...blamedOperations(report).keys()])];
  const chosen = new Set(named);
  const add = (index: number): void => {
    if (index >= 0 && chosen.size < OPERATIONS_EMBEDDED) chosen.add(index);
  };
  for (let distance = 1; distance <= NEIGHBOURS; distance++) {
    for (const index of named) for (const side of [-1, 1]) add(index + side * distance);
  }
  for (let index = 0; chosen.size < OPERATIONS_EMBEDDED; index++) add(index);
  return [...chosen].sort((a, b) => a - b);
}

/** An operation without what only the checks read. */
export function shortened(op: Op): Op {
  const { accesses: _, reads: __, completeUntilUs: ___, ...shown } = op;
  return { ...shown, value: shortValue(op.value) };
}

function shortValue(value: unknown): unknown {
  if (typeof value === 'string' && value.length > CHARACTERS)
    return `${value.slice(0, CHARACTERS)}… (${value.length - CHARACTERS} more characters)`;
  if (typeof value !== 'object' || value === null) return value;
  if (!Array.isArray(value))
    return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, shortValue(one)]));
  const more = value.length > ELEMENTS ? [`… ${value.length - ELEMENTS} more`] : [];
  return [...value.slice(0, ELEMENTS).map(shortValue), ...more];
}
