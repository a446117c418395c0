import { cached } from '../../../base/cached.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import type { RowCells } from '../../../checker/timestamps/selection.ts';
import { AIMED_READ, type FurtherRead } from '../../../checker/timestamps/transaction.ts';
import type { CaseContext } from '../case.ts';
import { Choices } from '../choices.ts';
import { failureText, ignoreFailure, rollBack } from '../responses.ts';
import { withMarkers } from '../statements/prepared.ts';
import { type RecordedSession, SUCCEEDS } from '../statements/recorded-session.ts';
import { LOGICAL_BITS, oracleMs } from '../statements/stale-read.ts';
import type { ReadTable, SendQuery } from './index.ts';
import { drawQuery, READ_TIMEOUT, type RowQuery } from './queries.ts';
import { AT_PRESENT, type ReadWay, snapshotsAt, staleReadsAt } from './read-ways.ts';

/** Above the numbers of a case's clients. Each read is a process, because several overlap. */
const FIRST_PROCESS = 1_000_000;
/** A follower serves a stale read only once its safe timestamp has advanced. */
const MAX_STALENESS_MS = 6000;
/** A repetition waits at least this long, in which a commit can land below its timestamp. */
const REPEAT_AFTER_US = 2 * SECOND_US;
/** Of each situation. More would be a load on the cluster while it recovers. */
const WAITING_MAX = 8;

/** Rows that are in trouble now. */
export interface ReadAim {
  readonly situation: string;
  readonly rows: readonly RowCells[];
  /** Index of the TiDB node to read from. */
  readonly node: number;
  /** Whether that node takes the troubled store for its closest. */
  readonly isPinned?: boolean;
  lasts(): boolean;
  /** Whether a read that was sent at this time met the situation. Asked some seconds later. */
  wasMetAt(sentAtUs: number): boolean;
}

interface Visit {
  readonly aim: ReadAim;
  readonly query: RowQuery;
  readonly isRepetition?: true;
}

interface AnsweredVisit extends Visit {
  readonly sentAtUs: number;
  readonly ts: bigint | undefined;
}

/** Reads rows while they are in trouble, and at the same timestamp afterwards. */
export class AimedReader {
  /** The reads with a result, by situation. */
  readonly counts = new Map<string, { answered: number; met: number; repeated: number }>();
  readonly choices: Choices;
  private readonly uncounted = new Set<AnsweredVisit>();
  private readonly waiting = new Set<AnsweredVisit>();
  private nextProcess = FIRST_PROCESS;
  /** Before this time of PD, the table may not have been loaded. */
  private earliestMs: bigint | undefined = undefined;

  /** @param replicas the values of `tidb_replica_read` that the servers have */
  constructor(
    readonly ctx: CaseContext,
    private readonly table: ReadTable,
    private readonly replicas: readonly string[],
  ) {
    this.choices = new Choices(ctx.rng('aimed-reads'));
  }

  async read(aim: ReadAim): Promise<void> {
    const drawn = drawQuery(this, this.table, aim.rows);
    const query = aim.isPinned ? { ...drawn, hint: READ_TIMEOUT } : drawn;
    const answered = await this.visit({ aim, query }, aim.node, (session) =>
      this.firstWay(session),
    );
    if (answered === undefined) return;
    this.countsOf(aim).answered++;
    this.uncounted.add(answered);
    const alike = [...this.waiting].filter((each) => each.aim.situation === aim.situation);
    if (alike.length >= WAITING_MAX) this.waiting.delete(this.choices.pick(alike));
    if (answered.ts !== undefined) this.waiting.add(answered);
  }

  /** Repeats one read whose situation is over, if there is any. */
  async repeat(node: number): Promise<void> {
    const dueUs = this.ctx.nowUs() - REPEAT_AFTER_US;
    const first = [...this.waiting].find(({ aim, sentAtUs }) => sentAtUs < dueUs && !aim.lasts());
    if (first?.ts === undefined) return;
    this.waiting.delete(first);
    const { ts, aim } = first;
    const isWholeMs = ts % (1n << LOGICAL_BITS) === 0n;
    const way = this.choices.pick([...snapshotsAt(ts), ...(isWholeMs ? staleReadsAt(ts) : [])]);
    if (await this.visit({ ...first, isRepetition: true }, node, async () => way))
      this.countsOf(aim).repeated++;
  }

  /** Decides for the reads before that time whether they have met their situation. */
  countUntil(timeUs = this.ctx.nowUs() - REPEAT_AFTER_US): void {
    for (const visit of this.uncounted) {
      if (visit.sentAtUs >= timeUs) continue;
      this.uncounted.delete(visit);
      if (visit.aim.wasMetAt(visit.sentAtUs)) this.countsOf(visit.aim).met++;
    }
  }

  private countsOf({ situation }: ReadAim): Record<'answered' | 'met' | 'repeated', number> {
    return cached(this.counts, situation, () => ({ answered: 0, met: 0, repeated: 0 }));
  }

  private async firstWay(session: RecordedSession): Promise<ReadWay> {
    const { choices } = this;
    if (!choices.oneIn(3)) return choices.pick(AT_PRESENT);
    const nowMs = await oracleMs(session);
    this.earliestMs ??= nowMs;
    const readMs = nowMs - BigInt(choices.oneIn(2) ? 0 : choices.between(1, MAX_STALENESS_MS));
    return choices.pick(staleReadsAt((readMs < this.earliestMs ? nowMs : readMs) << LOGICAL_BITS));
  }

  /** One operation on a connection of its own, so that an idle reader holds nothing. */
  private async visit(
    visit: Visit,
    node: number,
    wayOf: (session: RecordedSession) => Promise<ReadWay>,
  ): Promise<AnsweredVisit | undefined> {
    const { ctx } = this;
    const { aim, isRepetition } = visit;
    const session = await ctx.source.connect(node).catch(ignoreFailure);
    if (session === undefined) return undefined;
    session.byDefault = SUCCEEDS;
    const replica =
      aim.isPinned && !isRepetition ? 'closest-replicas' : this.choices.pick(this.replicas);
    const invokedAtUs = ctx.nowUs();
    const reads: FurtherRead[] = [];
    let way: ReadWay | undefined;
    let error: string | undefined;
    try {
      await session.execute(
        `SET tidb_replica_read = '${replica}', transaction_isolation = 'REPEATABLE-READ'`,
      );
      way = await wayOf(session);
      for await (const read of this.readsOf(session, visit, way)) if (read) reads.push(read);
    } catch (thrown) {
      error = failureText(thrown);
    }
    const { txnInfo: txn, latestTransaction } = session;
    const outcome = error === undefined ? 'ok' : 'fail';
    const operation = { f: AIMED_READ, process: this.nextProcess++, outcome, invokedAtUs } as const;
    if (latestTransaction) latestTransaction.operation = operation;
    ctx.history.record({
      ...operation,
      value: { situation: aim.situation, replica, before: way?.before, isRepetition },
      completedAtUs: ctx.nowUs(),
      ...(error !== undefined && { error }),
      ...(txn && { txn }),
      ...(reads.length > 0 && { reads }),
      ...(way?.ts !== undefined && { readTs: String(way.ts) }),
    });
    await rollBack(session);
    session.close();
    const ts = way?.ts ?? (txn && BigInt(txn.startTs));
    return reads[0] && { ...visit, sentAtUs: reads[0].sentAtUs, ts };
  }

  private async *readsOf(
    session: RecordedSession,
    { aim, query, isRepetition }: Visit,
    { before, asOf }: ReadWay,
  ): AsyncGenerator<FurtherRead | undefined> {
    const { ctx, choices, table } = this;
    const send: SendQuery = (sql, possible) =>
      choices.oneIn(3)
        ? session.execute(...withMarkers(sql), possible)
        : session.execute(sql, undefined, possible);
    const read = (one: RowQuery): Promise<FurtherRead | undefined> =>
      table.read(send, { ...one, asOf }, { kind: 'snapshot', sentAtUs: ctx.nowUs(), written: [] });
    for (const sql of before) await session.execute(sql);
    const isInTransaction = before.some((sql) => !sql.startsWith('SET'));
    if (!isInTransaction) session.beginAutocommit();
    yield read(query);
    if (!isInTransaction || isRepetition) return;
    // The transaction remembers the locks that it has met. Left open, it would delay a DDL job.
    if (ctx.newIndexesOf === undefined && choices.oneIn(3)) {
      await ctx.sleepUs(choices.between(1, 2 * REPEAT_AFTER_US));
      yield read(query);
    }
    yield read({ ...drawQuery(this, table, aim.rows), hint: query.hint });
  }
}
