/**
 * Finds the cause among the blocked goroutines of a hang or a leak. Most of them only wait for that
 * cause, and differ from plan to plan, so a signature must not name them.
 */
import { CALLS_OPERATOR, callsOperator, tidbFrames, topFrame } from './go-stack.ts';

const READER_WORKER = /^created by .*store\/copr/m;

/** The workers that remain whenever their operator is not closed, the lowest in a plan first. */
const PASSIVE_WORKERS: readonly (readonly [owner: string, stack: RegExp])[] = [
  ['copr.copIterator', READER_WORKER],
  ['executor.IndexLookUpExecutor', /^created by .*IndexLookUp/m],
  ['executor.IndexMergeReaderExecutor', /^created by .*IndexMergeReader/m],
  ['a join', /\)\.(?:getNewJoinResult|getProbeSideResource|waitJoinWorkers)/],
  ['executor.ProjectionExec', /^created by .*ProjectionExec/m],
];

export function isReaderWorker(stack: string): boolean {
  return READER_WORKER.test(stack);
}

export function isPassiveWorker(stack: string): boolean {
  return PASSIVE_WORKERS.some(([, pattern]) => pattern.test(stack));
}

/** A worker that waits to be closed is in a select, a receive or a WaitGroup, never in these. */
const IGNORES_CLOSE = /^goroutine .*\[chan send|^sync\.\(\*(?:Mutex|RWMutex|Cond)\)/m;

/**
 * The owners of the leaked workers, the lowest first; none unless all only wait to be closed.
 * Closing a reader ends its workers, so if they remain, the operators above are open too.
 */
export function unclosedOwners(stacks: readonly string[]): string[] {
  const others = stacks.filter((stack) => !isPassiveWorker(stack));
  const isUnclosed = stacks.some(isReaderWorker)
    ? !others.some((stack) => IGNORES_CLOSE.test(stack))
    : others.length === 0;
  const owners = PASSIVE_WORKERS.filter(([, pattern]) => stacks.some((one) => pattern.test(one)));
  return isUnclosed ? owners.map(([owner]) => owner) : [];
}

/** The frames of the leaked workers that are not passive, those that closing cannot wake first. */
export function stuckFrames(stacks: readonly string[]): string[] {
  const isUnwakeable = (stack: string): number => Number(IGNORES_CLOSE.test(stack));
  const frames = stacks
    .filter((stack) => !isPassiveWorker(stack))
    .sort((a, b) => isUnwakeable(b) - isUnwakeable(a))
    .map((stack) => topFrame(stack, /^executor\b/));
  return [...new Set(frames.filter((frame) => frame !== undefined))];
}

export function closesOperator(stack: string): boolean {
  return tidbFrames(stack).includes('executor/internal/exec.Close');
}

/** Whether a goroutine waits for the workers of a coprocessor request. */
export function waitsForReader(stack: string): boolean {
  return tidbFrames(stack)[0]?.endsWith('(*copIterator).recvFromRespCh') === true;
}

/**
 * The stack of a hung statement that shows the cause: that of its innermost blocked operator. Those
 * above it only wait for their input, whether they fetch or close it.
 *
 * @param stacks the connection's first
 */
export function hungStack(stacks: readonly string[]): string | undefined {
  const ofOperators = stacks.filter(callsOperator);
  const closer = stacks.find(closesOperator);
  if (closer === undefined) {
    const isLowest = (stack: string): boolean =>
      !ofOperators.some((other) => other !== stack && fetchesInputFor(other, stack));
    return ofOperators.find(isLowest) ?? stacks[0];
  }
  // A memory action that never ends also blocks the healthy operators that allocate.
  const hasBlockedAction = stacks.some((stack) => stack.includes('memory.(*Tracker).Consume'));
  const causeFrom = (stack: string, others: readonly string[]): string | undefined => {
    const workers = others.filter((other) => fetchesInputFor(other, stack));
    const rest = others.filter((other) => !workers.includes(other));
    const below = workers.map((worker) => causeFrom(worker, rest)).find(Boolean);
    const isStuck = workers.length === 0 && !hasBlockedAction && !waitsForReader(stack);
    return below ?? (isStuck || closesOperator(stack) ? stack : undefined);
  };
  return causeFrom(
    closer,
    ofOperators.filter((stack) => stack !== closer),
  );
}

/** Whether a worker was started by the kind of operator in which another goroutine waits. */
function fetchesInputFor(worker: string, waiting: string): boolean {
  const operator = /\(\*\w+(?:Exec|Executor|Join)\)/.exec(waiting)?.[0];
  const origin = worker.split(CALLS_OPERATOR).at(-1) ?? '';
  return operator !== undefined && origin.includes(operator);
}
