import { cached } from '../../../base/cached.ts';
import { guardMethods } from '../../../rules/guard.ts';
import { say, txn } from '../../../rules/message.ts';
import type { Lock } from '../../mvcc/records.ts';
import type { KeyError } from '../../mvcc/request.ts';
import { KeyMap } from '../../shared/key-map.ts';
import { removeFrom } from '../../shared/remove-from.ts';
import type { LockWaitObserver } from '../../tikv/index.ts';
import type { Waiter } from '../../tikv/locks/lock-manager.ts';
import { duration, lockPart } from '../message-parts.ts';
import type { ResponseContext } from './response-context.ts';

/** `wake-up-delay-duration`: every waiter is woken this soon after the release. */
const WAKE_UP_US = 20_000;

interface LockWait {
  readonly waiter: Waiter;
  readonly deadlineUs: number;
  /** When a command of this store first removed a lock from the key. */
  releasedUs: number | undefined;
}

/** The response to a lock request that has waited must tell what happened to the lock meanwhile. */
export class LockWaits implements LockWaitObserver {
  static {
    guardMethods(LockWaits, ({ context }, error) => context.rules.abort(error));
  }

  /** The requests that wait now, by store and key. */
  private readonly stores = new Map<number, KeyMap<LockWait[]>>();

  constructor(private readonly context: ResponseContext) {}

  began(waiter: Waiter, timeoutUs: number): void {
    const deadlineUs = this.context.nowUs() + timeoutUs;
    const wait = { waiter, deadlineUs, releasedUs: undefined };
    const byKey = cached(this.stores, this.context.activeNode(), () => new KeyMap<LockWait[]>());
    const others = byKey.get(waiter.lock.key);
    if (others === undefined) byKey.set(waiter.lock.key, [wait]);
    else others.push(wait);
  }

  released({ key }: Lock): void {
    const waits = this.stores.get(this.context.activeNode())?.get(key);
    if (waits === undefined) return;
    for (const wait of waits) wait.releasedUs ??= this.context.nowUs();
  }

  storeDied(store: number): void {
    this.stores.delete(store);
  }

  ended(waiter: Waiter, error: KeyError): void {
    const { rules } = this.context;
    const { lock, startTs } = waiter;
    const byKey = this.stores.get(this.context.activeNode());
    const waits = byKey?.get(lock.key) ?? [];
    const wait = waits.find((one) => one.waiter === waiter);
    if (wait === undefined) return;
    removeFrom(waits, wait);
    if (waits.length === 0) byKey?.delete(lock.key);
    rules.examined['txn.response.lock-wait']++;
    const flaw = this.flawOf(wait, error);
    if (flaw === undefined) return;
    const ended = say`ended the wait of ${txn(startTs)} for ${lockPart(lock)} with ${error.kind}`;
    const message = say`${this.context.activeName()} ${ended}, although ${flaw}`;
    rules.fail('txn.response.lock-wait', message, {
      expected: 'WriteConflict after a release, Deadlock in a cycle, and else KeyIsLocked',
      observed: `${error.kind}, although ${flaw}`,
      variant: error.kind,
      keys: [lock.key],
      transactions: [
        { startTs, role: 'waited for the lock' },
        { startTs: lock.startTs, role: 'held the lock' },
      ],
    });
  }

  private flawOf(wait: LockWait, error: KeyError): string | undefined {
    const { deadlineUs, releasedUs } = wait;
    switch (error.kind) {
      case 'WriteConflict':
        return releasedUs === undefined ? 'the lock had not been released' : undefined;
      case 'KeyIsLocked':
        if (this.context.nowUs() < deadlineUs) return 'the wait had not timed out';
        if (releasedUs === undefined || deadlineUs <= releasedUs + WAKE_UP_US) return undefined;
        return `the lock had been released ${duration(deadlineUs - releasedUs)} earlier`;
      case 'Deadlock': {
        const { waits } = error;
        const isCycle = waits.every(
          ({ holder }, at) => holder === waits[(at + 1) % waits.length]?.waiter,
        );
        return isCycle && waits.length > 1 ? undefined : 'its wait chain is no cycle';
      }
      default:
        return 'no wait ends in that way';
    }
  }
}
