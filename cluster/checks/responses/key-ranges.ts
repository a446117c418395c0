import type { CopRequest, KeyRange } from '../../tikv/request.ts';

/** The ranges that a coprocessor response claims to cover. */
export function coveredBy({ ranges, descending }: CopRequest, resumeAt?: string): KeyRange[] {
  const covered: KeyRange[] = [];
  for (const range of ranges) {
    let { start, end } = range;
    if (resumeAt !== undefined && descending && resumeAt > start) start = resumeAt;
    if (resumeAt !== undefined && !descending && resumeAt < end) end = resumeAt;
    if (start < end) covered.push({ space: range.space, start, end });
  }
  return covered;
}

/** The same keys, in order, with adjacent ranges joined. Ranges that overlap stay apart. */
export function joined(ranges: readonly KeyRange[]): KeyRange[] {
  const all: KeyRange[] = [];
  for (const range of ranges.toSorted((a, b) => (a.start < b.start ? -1 : 1))) {
    if (range.start >= range.end) continue;
    const last = all.at(-1);
    if (last?.end === range.start) all[all.length - 1] = { ...last, end: range.end };
    else all.push(range);
  }
  return all;
}
