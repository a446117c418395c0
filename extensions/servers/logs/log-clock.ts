import { epochMsIn } from '../../../runner/logs/log-time.ts';

/** A collector's prefix may come before the timestamp. */
const HEAD_CHARS = 100;

/** Without its zone, a timestamp could be off by hours. */
const WITH_ZONE = /\d{4}[/-]\d\d[/-]\d\d[ T][\d:.,]+ ?(?:Z|[+-]\d\d:?\d\d)/;

/**
 * Gives each line of one batch its age, by its own timestamp. A line without one, as of a stack,
 * has that of the node's previous line. Undefined if there is none.
 */
export function lineAges(nowMs: number): (node: string, line: string) => number | undefined {
  const agesMs = new Map<string, number>();
  return (node, line) => {
    const [stamp] = WITH_ZONE.exec(line.slice(0, HEAD_CHARS)) ?? [];
    const ageMs = stamp === undefined ? Number.NaN : nowMs - epochMsIn(stamp);
    if (!Number.isNaN(ageMs)) agesMs.set(node, Math.max(0, ageMs));
    return agesMs.get(node);
  };
}
