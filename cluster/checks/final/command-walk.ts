import { SECOND_US } from '../../../base/time-units.ts';
import { say } from '../../../rules/message.ts';
import type { MutationOp } from '../../mvcc/request.ts';
import { makeKey } from '../../shared/key.ts';
import { composeTs, MAX_TS } from '../../shared/timestamp.ts';
import { Rng, type Wait } from '../../sim/index.ts';
import type { TxnClient } from '../../tidb/index.ts';
import type { KvRequestBody } from '../../tikv/request.ts';
import { RECOVERY_BOUND_US } from '../state/bounds.ts';
import { ASYNC_WINDOW_MS, AUDIT_SPACE, lockOf, prewriteOf, send } from './audit-keys.ts';
import type { ClusterProbe, ProbeAttempt, Probing } from './probe.ts';

/** A long run can afford a longer walk. */
const STEPS = { least: 200, perMinute: 50, most: 5000 };
/** The transactions that take steps. Those that have ended still resend their requests. */
const TRANSACTIONS = 3;
const KEY = makeKey(AUDIT_SPACE, [0, -1]);
/** The primary key of a statement that fails. The transaction then chooses another. */
const FORMER_PRIMARY = makeKey(AUDIT_SPACE, [0, -2]);
const OPS: readonly MutationOp[] = ['put', 'put', 'delete', 'lock'];

interface Walker {
  readonly startTs: number;
  /** 0 in an optimistic transaction. */
  forUpdateTs: number;
  state: 'open' | 'prewritten' | 'committed' | 'aborted';
  /** Known after the prewrite, so a reader may push min_commit_ts beyond it. */
  commitTs: number;
  hasStaleLock?: true;
  sent: KvRequestBody[];
}

/**
 * A workload resends a request only after a fault, so a store meets few of the legal orders of
 * requests. Here transactions on one key take seeded steps, and resend earlier requests as a slow
 * network would. The invariants check each response.
 */
export function commandProbe({ client, cluster }: Probing): ClusterProbe {
  const rng = new Rng(cluster.world.seed, 'audit/commands');
  const minutes = Math.floor(cluster.world.nowUs / (60 * SECOND_US));
  const steps = Math.min(STEPS.most, Math.max(STEPS.least, minutes * STEPS.perMinute));
  return {
    rule: 'liveness.regions.write',
    boundUs: RECOVERY_BOUND_US,
    message: say`a region has not answered the commands of a few transactions`,
    facts: { expected: 'each command gets a response' },
    attempt: () => new CommandWalk(client, rng).run(steps),
  };
}

class CommandWalk {
  private readonly walkers: Walker[] = [];

  constructor(
    private readonly client: TxnClient,
    private readonly rng: Rng,
  ) {}

  *run(steps: number): ProbeAttempt {
    const { walkers, rng } = this;
    for (let step = 0; step < steps; step++) {
      if (walkers.length < TRANSACTIONS) yield* this.begin();
      else if (rng.chance(1, 8)) yield* this.finish(walkers.shift() as Walker);
      else yield* this.step(this.pick(walkers));
    }
    for (const walker of walkers) yield* this.finish(walker);
    return undefined;
  }

  private *begin(): Wait<Walker> {
    const startTs = yield* this.client.pd.timestamp();
    const forUpdateTs = this.rng.chance(2, 3) ? startTs : 0;
    const walker: Walker = { startTs, forUpdateTs, state: 'open', commitTs: 0, sent: [] };
    this.walkers.push(walker);
    return walker;
  }

  private *step(walker: Walker): Wait<unknown> {
    const { state, sent, forUpdateTs } = walker;
    const choice = this.rng.nextInt(8);
    if (choice < 2 && sent.length > 0) return yield* send(this.client, KEY, this.pick(sent));
    if (choice === 2) return yield* this.inspect(walker);
    if (state !== 'open') return yield* this.finish(walker);
    return yield* forUpdateTs > 0 && choice < 6 ? this.lock(walker) : this.prewrite(walker);
  }

  /** A reader meets the key, or checks the transaction. */
  private *inspect(walker: Walker): Wait<unknown> {
    const { rng } = this;
    const readTs = yield* this.client.pd.timestamp();
    const isRead = rng.chance(1, 3);
    if (isRead) return yield* this.send(walker, { kind: 'get', key: KEY, readTs, bypass: [] });
    return yield* this.send(walker, {
      kind: 'check-txn-status',
      primary: KEY,
      lockTs: walker.startTs,
      callerStartTs: readTs,
      currentTs: rng.chance(1, 4) ? MAX_TS : readTs,
      rollbackIfNotExist: rng.chance(1, walker.sent.length === 0 ? 2 : 4),
      forceSyncCommit: false,
      resolvingPessimisticLock: walker.forUpdateTs > 0 && rng.chance(1, 2),
    });
  }

  private *lock(walker: Walker): Wait<unknown> {
    const { rng } = this;
    if (rng.chance(1, 2)) walker.forUpdateTs = yield* this.client.pd.timestamp();
    const { startTs, forUpdateTs } = walker;
    if (rng.chance(1, 5)) {
      const keys = [KEY];
      return yield* this.send(walker, { kind: 'pessimistic-rollback', keys, startTs, forUpdateTs });
    }
    if (rng.chance(1, 6)) return yield* this.leaveStaleLocks(walker);
    const checks = { shouldNotExist: [rng.chance(1, 3)], returnValues: rng.chance(1, 2) };
    return yield* this.send(walker, { ...lockOf(KEY, KEY, startTs), forUpdateTs, ...checks });
  }

  /** A statement fails, and its pessimistic rollback is lost. */
  private *leaveStaleLocks(walker: Walker): Wait<void> {
    const { startTs, forUpdateTs } = walker;
    walker.hasStaleLock = true;
    for (const key of [FORMER_PRIMARY, KEY]) {
      yield* send(this.client, key, { ...lockOf(key, FORMER_PRIMARY, startTs), forUpdateTs });
    }
  }

  private *prewrite(walker: Walker): Wait<void> {
    const { rng } = this;
    const { startTs, forUpdateTs } = walker;
    const op = forUpdateTs === 0 && rng.chance(1, 4) ? 'insert' : this.pick(OPS);
    const value = op === 'put' || op === 'insert' ? [rng.nextInt(1000)] : null;
    // Without a fresh timestamp, as with `tidb_guarantee_linearizability = OFF`.
    const floorTs = rng.chance(1, 2) ? startTs : yield* this.client.pd.timestamp();
    const { errors, minCommitTs, onePcCommitTs } = yield* this.send(walker, {
      ...prewriteOf(KEY, KEY, startTs),
      mutations: [{ op, key: KEY, value, pessimisticLock: forUpdateTs > 0 }],
      forUpdateTs,
      txnSize: 1,
      minCommitTs: floorTs + 1,
      secondaries: rng.chance(1, 2) ? [] : undefined,
      tryOnePc: rng.chance(1, 3),
      // A bound of 1 makes the store fall back to two-phase commit.
      maxCommitTs: rng.chance(1, 6) ? 1 : startTs + composeTs(ASYNC_WINDOW_MS, 0),
    });
    if (errors.length > 0) return yield* this.abort(walker);
    walker.state = onePcCommitTs > 0 ? 'committed' : 'prewritten';
    walker.commitTs = onePcCommitTs || minCommitTs || (yield* this.client.pd.timestamp());
    // A calculated commit_ts can be PD's next timestamp, so that a rollback overlaps the commit.
    if (minCommitTs > 0 && rng.chance(1, 2)) yield* this.inspect(yield* this.begin());
  }

  /** Commits a transaction that is prewritten, and removes the lock of any other. */
  private *finish(walker: Walker): Wait<void> {
    const { startTs, commitTs } = walker;
    if (walker.state === 'prewritten') {
      const reply = yield* this.send(walker, { kind: 'commit', keys: [KEY], startTs, commitTs });
      if (reply.errors.length === 0) walker.state = 'committed';
    }
    if (walker.state !== 'committed') yield* this.abort(walker);
    if (walker.hasStaleLock) yield* this.removeStaleLock(walker);
  }

  /** A reader that resolves all locks of a committed transaction meets its stale ones too. */
  private *removeStaleLock({ state, startTs, commitTs, forUpdateTs }: Walker): Wait<void> {
    const keys = [FORMER_PRIMARY];
    const body: KvRequestBody =
      state === 'committed'
        ? { kind: 'resolve-lock', keys, startTs, commitTs }
        : { kind: 'pessimistic-rollback', keys, startTs, forUpdateTs };
    yield* send(this.client, FORMER_PRIMARY, body);
  }

  private *abort(walker: Walker): Wait<void> {
    walker.state = 'aborted';
    // A client rolls back only if no prewrite that could commit it is still on its way.
    walker.sent = walker.sent.filter(({ kind }) => kind !== 'prewrite');
    yield* this.send(walker, { kind: 'batch-rollback', keys: [KEY], startTs: walker.startTs });
  }

  private *send<Body extends KvRequestBody>(walker: Walker, body: Body) {
    walker.sent.push(body);
    return (yield* send(this.client, KEY, body)).reply;
  }

  private pick<T>(items: readonly T[]): T {
    return items[this.rng.nextInt(items.length)] as T;
  }
}
