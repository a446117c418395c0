/** A history under snapshot isolation, in Chronos's JSON, with a line for each transaction. */

import { appendFileSync, createReadStream, writeFileSync } from 'node:fs';
import { read, write } from '../../checker/timestamps/accesses.ts';
import { TimestampReplay } from '../../checker/timestamps/replay.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { linesIn } from '../../runner/store/lines-in.ts';

const SESSIONS = 50;
const KEYS = 1000;
const OPERATIONS = 5;

interface ChronosTransaction {
  readonly tid: number;
  readonly sid: number;
  readonly sts: { readonly p: number; readonly l: 0 };
  readonly cts: { readonly p: number; readonly l: 0 };
  readonly ops: readonly { readonly t: 'r' | 'w'; readonly k: number; readonly v: number | null }[];
}

/** @param staleAt from this transaction on, the first that begins with a read is stale */
export function writeHistory(
  path: string,
  count: number,
  staleAt = Number.POSITIVE_INFINITY,
): void {
  const rng = new Rng('1', 'timestamp-history');
  const rows = Array.from({ length: KEYS }, () => ({
    values: [null] as (number | null)[],
    commitTs: 0,
  }));
  const rowOf = (key: number) => rows[key] as (typeof rows)[number];
  const open: Pick<ChronosTransaction, 'sts' | 'ops'>[] = [];
  let [ts, value, tid, text, isStale] = [0, 0, 0, '', false];
  writeFileSync(path, '[\n');
  for (let sid = 0; tid < count; sid = (sid + 1) % SESSIONS) {
    const ended = open[sid];
    const writes = ended?.ops.filter(({ t }) => t === 'w') ?? [];
    if (ended && writes.every(({ k }) => rowOf(k).commitTs < ended.sts.p)) {
      const [first, ...rest] = ended.ops;
      const breaks: boolean =
        !isStale && tid >= staleAt && first?.t === 'r' && first.v === rowOf(first.k).values[0];
      const ops =
        breaks && first ? [{ ...first, v: rowOf(first.k).values[1] }, ...rest] : ended.ops;
      isStale ||= breaks;
      text += `${tid > 0 ? ',' : ' '}${JSON.stringify({ tid: ++tid, sid, sts: ended.sts, cts: { p: ++ts, l: 0 }, ops })}\n`;
      for (const { k, v } of writes)
        rows[k] = { values: [v, rowOf(k).values[0] ?? null], commitTs: ts };
    }
    const own = new Map<number, number>();
    const ops = Array.from({ length: OPERATIONS }, (): ChronosTransaction['ops'][number] => {
      const k = rng.nextInt(KEYS);
      if (rng.chance(1, 2)) return { t: 'r', k, v: own.get(k) ?? rowOf(k).values[0] ?? null };
      own.set(k, ++value);
      return { t: 'w', k, v: value };
    });
    open[sid] = { sts: { p: ++ts, l: 0 }, ops };
    if (text.length < 2 ** 20) continue;
    appendFileSync(path, text);
    text = '';
  }
  appendFileSync(path, `${text}]\n`);
}

/** Checks such a file as a run checks its history. */
export async function isValidHistory(path: string): Promise<boolean> {
  const replay = new TimestampReplay({ holds: 'register', initial: () => null, nameOf: String });
  for await (const lines of linesIn(createReadStream(path))) {
    for (const line of lines) {
      if (line.length <= 1) continue;
      const { tid, sid, sts, cts, ops } = JSON.parse(line.slice(1)) as ChronosTransaction;
      replay.add({
        index: tid,
        process: sid,
        f: 'txn',
        outcome: 'ok',
        invokedAt: sts.p,
        completedAt: cts.p,
        startTs: BigInt(sts.p),
        commitTs: BigInt(cts.p),
        isOptimistic: true,
        accesses: ops.map(({ t, k, v }) => (t === 'r' ? read('snapshot', k, v) : write(k, v))),
      });
      // The sessions take turns, so all that began earlier have ended.
      replay.completeUntil(sts.p);
    }
  }
  replay.completeUntil(Number.POSITIVE_INFINITY);
  return replay.found.size === 0;
}
