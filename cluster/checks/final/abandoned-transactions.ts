import { say, txn } from '../../../rules/message.ts';
import { type Key, makeKey } from '../../shared/key.ts';
import { composeTs } from '../../shared/timestamp.ts';
import { Rng, type Wait } from '../../sim/index.ts';
import { RECOVERY_BOUND_US } from '../state/bounds.ts';
import { ASYNC_WINDOW_MS, AUDIT_SPACE, lockOf, prewriteOf, send } from './audit-keys.ts';
import type { ClusterProbe, Probing } from './probe.ts';

/** How far a client got with one key. `committed` needs all keys to be prewritten. */
type KeyState = 'untouched' | 'locked' | 'prewritten' | 'async' | 'committed';

/** Every way in which a client can die: the states of the primary and of two secondaries. */
const REMAINS: readonly (readonly [KeyState, KeyState, KeyState])[] = [
  ['untouched', 'prewritten', 'prewritten'],
  ['prewritten', 'prewritten', 'prewritten'],
  ['committed', 'prewritten', 'prewritten'],
  ['locked', 'locked', 'locked'],
  ['untouched', 'locked', 'untouched'],
  ['locked', 'prewritten', 'locked'],
  ['async', 'async', 'async'],
  ['async', 'async', 'untouched'],
  ['async', 'locked', 'async'],
  ['async', 'prewritten', 'async'],
  ['untouched', 'async', 'async'],
];

interface Abandoned {
  readonly keys: readonly [Key, ...Key[]];
  readonly states: readonly KeyState[];
  readonly startTs: number;
  readonly isCommitted: boolean;
}

/**
 * Leaves the locks of transactions whose client died at a seeded step of the commit protocol, and
 * checks the outcomes that their resolution gives them.
 */
export class AbandonedTransactions {
  private readonly left: Abandoned[] = [];
  private readonly rng: Rng;
  private started = 0;

  constructor(private readonly probing: Probing) {
    this.rng = new Rng(probing.cluster.world.seed, 'audit/abandoned');
  }

  probes(count: number): ClusterProbe[] {
    return Array.from({ length: count }, () => {
      const states = REMAINS[this.rng.nextInt(REMAINS.length)] ?? [];
      return {
        rule: 'liveness.regions.write',
        boundUs: RECOVERY_BOUND_US,
        message: say`a new region has accepted no lock`,
        facts: { expected: 'a lock is written' },
        attempt: () => this.abandon(states),
      };
    });
  }

  /** Call it after the locks have been resolved. */
  auditOutcomes(): void {
    const { cluster, log } = this.probing;
    for (const { keys, states, startTs, isCommitted } of this.left) {
      log.examined['liveness.transactions.outcome']++;
      if (isCommitted === (cluster.invariants.commitTsOf(startTs) !== undefined)) continue;
      const expected = isCommitted ? 'committed' : 'rolled back';
      const observed = isCommitted ? 'not committed' : 'committed';
      const abandoned = say`${txn(startTs)} was abandoned with its keys (${states.join(', ')})`;
      log.report('liveness.transactions.outcome', say`${abandoned}, but was ${observed}`, {
        expected: `the resolution of its locks leaves it ${expected}`,
        observed: `it was ${observed}`,
        keys,
        transactions: [{ startTs, role: 'lost its client' }],
      });
    }
  }

  private *abandon(states: readonly KeyState[]): Wait<undefined> {
    const { client } = this.probing;
    const number = ++this.started;
    const keyIn = (region: number): Key => makeKey(AUDIT_SPACE, [region, number]);
    const keys = [keyIn(0), keyIn(1), keyIn(2)] as const;
    const [primary] = keys;
    const startTs = yield* client.pd.timestamp();
    let isCommitted = true;
    for (const [at, key] of keys.entries()) {
      const isAsync = yield* this.leave(key, states[at], keys, startTs);
      isCommitted &&= isAsync;
    }
    if (states[0] === 'committed') {
      const commitTs = yield* client.pd.timestamp();
      const commit = { kind: 'commit', keys: [primary], startTs, commitTs } as const;
      isCommitted = (yield* send(client, primary, commit)).reply.errors.length === 0;
    }
    this.left.push({ keys, states, startTs, isCommitted });
    return undefined;
  }

  /** Brings a key into its state. Returns whether it now has the lock of an async commit. */
  private *leave(
    key: Key,
    state: KeyState | undefined,
    [primary, ...others]: Abandoned['keys'],
    startTs: number,
  ): Wait<boolean> {
    const { client } = this.probing;
    if (state === 'untouched') return false;
    if (state === 'locked') {
      yield* send(client, key, lockOf(key, primary, startTs));
      return false;
    }
    const secondaries = key === primary ? others : [];
    const maxCommitTs = startTs + composeTs(ASYNC_WINDOW_MS, 0);
    const protocol = state === 'async' ? { secondaries, maxCommitTs } : {};
    const { reply } = yield* send(client, key, {
      ...prewriteOf(key, primary, startTs),
      ...protocol,
    });
    return reply.minCommitTs > 0;
  }
}
