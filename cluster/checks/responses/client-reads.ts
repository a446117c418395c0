/**
 * A read of the client may take many requests: one for each region, page, lock and region error.
 * Its result must be the one that a single request would give.
 */

import { guardMethods } from '../../../rules/guard.ts';
import { type Message, say } from '../../../rules/message.ts';
import type { Key, Stored } from '../../shared/key.ts';
import { KeyMap } from '../../shared/key-map.ts';
import { MAX_TS } from '../../shared/timestamp.ts';
import type { BatchGetWatch, ScanSpec, ScanWatch } from '../../tidb/index.ts';
import type {
  BatchGetReply,
  BatchGetRequest,
  CopReply,
  CopRequest,
  KeyRange,
} from '../../tikv/request.ts';
import { sameValue } from '../effects.ts';
import { keyPart } from '../message-parts.ts';
import { coveredBy, joined } from './key-ranges.ts';
import { describeRow } from './read-specification.ts';
import type { ResponseContext } from './response-context.ts';

type Values = readonly (readonly Stored[] | undefined)[];

abstract class ClientRead {
  protected attempts = 0;

  constructor(
    protected readonly context: ResponseContext,
    protected readonly readTs: number,
  ) {}

  protected isTaken(cost: number): boolean {
    const { sampler, rules } = this.context;
    const isTaken = sampler.takes(this.attempts === 1 ? 'client read' : 'resumed read', cost);
    if (isTaken) rules.examined['txn.client.reads']++;
    else rules.skipped['txn.client.reads']++;
    return isTaken;
  }

  protected fail(subject: Message, expected: string, observed: string, keys: Key[] = []): void {
    const { context, readTs } = this;
    const read = say`the read of ${subject} at ts ${readTs} by ${context.activeName()}`;
    context.rules.fail('txn.client.reads', say`${read} ${observed} (expected: ${expected})`, {
      expected,
      observed: `it ${observed}`,
      keys,
      transactions: [{ readTs, role: 'got the wrong result' }],
    });
  }
}

export class WatchedBatchGet extends ClientRead implements BatchGetWatch {
  static {
    guardMethods(WatchedBatchGet, ({ context }, error) => context.rules.abort(error));
  }

  private readonly answered: { readonly keys: readonly Key[]; readonly values: Values }[] = [];

  received({ keys, readTs }: BatchGetRequest, reply: BatchGetReply | undefined): void {
    this.attempts++;
    if (reply?.locked.length !== 0 || readTs !== this.readTs) return;
    this.answered.push({ keys, values: reply.values });
  }

  returned(keys: readonly Key[], values: Values): void {
    if (keys.length === 0 || !this.isTaken(1 + (keys.length >> 2))) return;
    const served = new KeyMap<Values[number]>();
    for (const answer of this.answered) {
      for (const [at, key] of answer.keys.entries()) served.set(key, answer.values[at] ?? NO_ROW);
    }
    for (const [at, key] of keys.entries()) {
      const known = served.get(key);
      const value = known === NO_ROW ? undefined : known;
      if (known !== undefined && sameValue(value, values[at])) continue;
      const expected = known === undefined ? 'a response for the key' : describeRow(value);
      this.fail([keyPart(key)], expected, `returned ${describeRow(values[at])}`, [key]);
    }
  }
}

/** A read at the maximum timestamp has no snapshot, and must be linearizable instead. */
export class WatchedLatestGet extends WatchedBatchGet {
  private readonly beganUs: number;

  constructor(context: ResponseContext) {
    super(context, MAX_TS);
    this.beganUs = context.nowUs();
  }

  override received(request: BatchGetRequest, reply: BatchGetReply | undefined): void {
    super.received(request, reply);
    const key = request.keys[0] as Key;
    for (const startTs of request.bypass) {
      this.context.rules.examined['txn.client.reads']++;
      const acknowledgedUs = this.context.acknowledgedUs.get(startTs);
      if (acknowledgedUs === undefined || acknowledgedUs >= this.beganUs) continue;
      const observed = `bypassed the lock of transaction ${startTs}`;
      this.fail([keyPart(key)], 'every commit acknowledged before the read', observed, [key]);
    }
  }

  override returned(keys: readonly Key[], values: Values): void {
    const [, second] = keys;
    if (second !== undefined)
      this.fail([keyPart(second)], 'one key, or a snapshot', `read ${keys.length} keys`, [second]);
    super.returned(keys, values);
  }
}

const NO_ROW: readonly Stored[] = [];

export class WatchedScan extends ClientRead implements ScanWatch {
  static {
    guardMethods(WatchedScan, ({ context }, error) => context.rules.abort(error));
  }

  /** Not the responses themselves, whose rows the reader must be able to free. */
  private readonly pages: { readonly request: CopRequest; readonly resumeAt?: string }[] = [];
  private servedRows = 0;
  private returnedRows = 0;

  constructor(
    context: ResponseContext,
    private readonly spec: ScanSpec,
  ) {
    super(context, spec.readTs);
  }

  received(request: CopRequest, reply: CopReply | undefined): void {
    this.attempts++;
    if (reply === undefined || reply.locked !== undefined || request.readTs !== this.readTs) return;
    const { resumeAt, rows } = reply;
    this.pages.push(resumeAt === undefined ? { request } : { request, resumeAt });
    this.servedRows += rows;
  }

  returned(rows: number): void {
    this.returnedRows += rows;
  }

  exhausted(): void {
    const { pages, spec, servedRows, returnedRows } = this;
    const [first] = spec.ranges;
    if (first === undefined || !this.isTaken(1 + (spec.ranges.length >> 2))) return;
    const subject = [first.space.name];
    const read = joined(pages.flatMap(({ request, resumeAt }) => coveredBy(request, resumeAt)));
    if (!sameRanges(read, joined(spec.ranges))) {
      const repeats = read.some(({ start }, at) => start < (read[at - 1]?.end ?? ''));
      const observed = repeats ? 'read some keys twice' : 'read other ranges than it was asked for';
      this.fail(subject, 'its responses cover each key once', observed);
    }
    if (returnedRows === servedRows) return;
    this.fail(subject, `the ${servedRows} rows of its responses`, `returned ${returnedRows} rows`);
  }
}

function sameRanges(a: readonly KeyRange[], b: readonly KeyRange[]): boolean {
  return (
    a.length === b.length &&
    a.every(({ start, end }, at) => start === b[at]?.start && end === b[at].end)
  );
}
