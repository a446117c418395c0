/** The rule that every statement ends. */
import { hungStack, waitsForReader } from './blocked-goroutines.ts';
import { type ExecutionRecord, suspectsOf } from './execution.ts';
import type { ContractViolation } from './finding.ts';
import { tidbFrames, topFrame } from './go-stack.ts';

export function hang(record: ExecutionRecord): ContractViolation | undefined {
  const { ending, error, blocked = [], spinning } = record;
  if (ending !== 'hung') return undefined;
  const facts = {
    kind: 'hang',
    rule: 'quota.ends',
    expected: 'a result, a cancellation, or an end after KILL',
    observed: `the statement never ended: ${error}`,
  } as const;
  const loop = topFrame(spinning ?? '');
  if (spinning !== undefined && loop !== undefined)
    return { ...facts, symptom: loop, stack: spinning };
  const frame = topFrame(hungStack(blocked) ?? '');
  return frame === undefined
    ? { ...facts, symptom: 'KILL has no effect', suspects: suspectsOf(record) }
    : { ...facts, symptom: frame, stack: blocked.join('\n\n') };
}

/** Longer than a lock wait, which is the longest that a healthy simulated statement is idle. */
export const MAX_IDLE_SECONDS = 55;

/** Unlike a wait in SLEEP or for the memory arbitrator, these end only by another worker's step. */
const AMONG_WORKERS = /^(?:executor|store\/copr|util\/(?:chunk|channel))\b/;

/** Without the trackers or goroutine dumps, a statement that KILL ends may only have been slow. */
export function stall(record: ExecutionRecord): ContractViolation | undefined {
  const { ending, error, idleSeconds, seconds = 0, blocked = [], excuse } = record;
  if (ending !== 'timed out' || excuse !== undefined) return undefined;
  const facts = {
    kind: 'hang',
    rule: 'quota.ends',
    symptom: 'no progress until KILL',
    expected: 'a result or a cancellation',
  } as const;
  if (
    blocked.length > 0 &&
    blocked.every((stack) => AMONG_WORKERS.test(tidbFrames(stack)[0] ?? ''))
  ) {
    const observed = 'the statement hung: all its goroutines were blocked, until it was killed';
    const stalled = { ...facts, observed, stack: blocked.join('\n\n') };
    // Whatever operators are above the one that delivers nothing, they only wait for their input.
    const frame = topFrame(blocked.find(waitsForReader) ?? hungStack(blocked) ?? '');
    return frame === undefined
      ? { ...stalled, suspects: suspectsOf(record) }
      : { ...stalled, symptom: `${facts.symptom} at ${frame}` };
  }
  const secondsUntilKill = seconds - (record.secondsAfterKill ?? 0);
  if ((idleSeconds ?? secondsUntilKill) <= MAX_IDLE_SECONDS) return undefined;
  if (idleSeconds === undefined)
    return {
      ...facts,
      observed: `the statement timed out (${error})`,
      caveat: 'it may only be slow',
    };
  const observed = `the statement hung: it allocated nothing for ${idleSeconds} s, until it was killed`;
  return { ...facts, observed };
}
