/** Tells from successive goroutine dumps whether a statement hangs or spins. */
import { setTimeout as sleep } from 'node:timers/promises';
import { fromOperator, topFrame } from '../../../../checker/contract/go-stack.ts';
import { distinctStacks, type Goroutine } from './goroutines.ts';
import type { Patience } from './patience.ts';

/** What the monitor of a server knows about its goroutines. */
export interface Dumps {
  readonly patience: Patience;
  newGoroutines(): Promise<Goroutine[]>;
  /** How long a hang at these places must last, in ms. */
  patienceWith(places: readonly string[]): number;
  confirm(places: readonly string[]): void;
}

const SPINNING_DUMPS = 4;

/**
 * The stacks of the running statement, if successive dumps show all its goroutines blocked in the
 * same places. Undefined as soon as a goroutine can run.
 *
 * @param wasKilled a place that blocks a statement until its KILL need not block it afterwards
 */
export async function blockedStacks(
  dumps: Dumps,
  wasKilled: boolean,
): Promise<string[] | undefined> {
  const kind = wasKilled ? 'hang' : 'stall';
  let stuck = await dumps.newGoroutines();
  const fromMs = performance.now();
  let lookedMs = fromMs;
  for (let taken = 1; ; taken++) {
    const blocked = stuck.filter(({ isBlocked }) => isBlocked);
    const isMoving = stuck.some(({ role, isBlocked }) => role === 'worker' && !isBlocked);
    if (isMoving || !blocked.some(({ role }) => role === 'connection')) return undefined;
    const places = blocked.map(({ stack }) => `${kind} ${topFrame(stack)}`);
    const waitMs = dumps.patienceWith(places);
    if (taken >= 3 && lookedMs - fromMs >= waitMs) {
      dumps.confirm(places);
      return distinctStacks(blocked);
    }
    await sleep(Math.min(waitMs, taken * dumps.patience.againMs) / 3);
    const stacks = new Map(blocked.map(({ id, stack }) => [id, stack]));
    lookedMs = performance.now();
    stuck = (await dumps.newGoroutines()).filter(
      ({ id, parent = '' }) => stacks.has(id) || stacks.has(parent),
    );
    if (stuck.some(({ id, stack }) => stacks.get(id) !== stack)) return undefined;
  }
}

/** The stack of an operator in which one goroutine runs in successive dumps. */
export async function spinningStack(dumps: Dumps): Promise<string | undefined> {
  const running = async () =>
    (await dumps.newGoroutines())
      .filter(({ stack }) => /^goroutine \[runn(?:ing|able)]/.test(stack))
      .map(({ id, stack }) => ({ id, stack: fromOperator(stack) }))
      .filter(({ stack }) => stack !== '');
  let spinning = await running();
  for (let taken = 1; taken < SPINNING_DUMPS && spinning.length > 0; taken++) {
    await sleep(dumps.patience.firstMs / SPINNING_DUMPS);
    const frames = new Map((await running()).map(({ id, stack }) => [id, topFrame(stack)]));
    spinning = spinning.filter(({ id, stack }) => frames.get(id) === topFrame(stack));
  }
  return spinning[0]?.stack;
}
