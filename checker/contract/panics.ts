/** The clause "no panic other than a known cancellation", which `explain` applies to logs too. */
import { isIntendedPanic, lacksType, logsQuotaPanic } from '../errors/errors.ts';
import type { Crash, LoggedPanic } from './execution.ts';
import type { ContractViolation, IsExpected } from './finding.ts';
import { frameName, repeatedCloser, tidbFrames, topClusterFrame, topFrame } from './go-stack.ts';
import { symptomOfText } from './signature.ts';

export const NO_PANIC = {
  rule: 'quota.no-panic',
  expected: 'a result or the error of a cancelled query, and the session stays usable',
} as const;

/** The symptom of TiDB issue 32624. Its frame is only that of the last allocation. */
export const UNTYPED_CANCELLATION = 'untyped cancellation';

/** The last recover site of a connection, which closes it. Source: TiDB `server/conn.go`. */
const CONNECTION_LOOP = 'connection running loop panic';

const CANCELLED_PREPARE = 'executor.PrepareExec.Next';

/** The code that cancels a statement by panicking. */
const CANCELLING_FRAME = /^util\/memory\.|PanicOnExceed\)\.Action$/;

/** Undefined if the panic is how TiDB cancels a statement, and a worker has recovered it. */
export function panicViolation(panic: LoggedPanic): ContractViolation | undefined {
  return violationOn(undefined, panic);
}

function violationOn(
  version: string | undefined,
  { message, value, stack }: LoggedPanic,
): ContractViolation | undefined {
  const symptom = topFrame(stack) ?? symptomOfText(value || message);
  const facts = { ...NO_PANIC, symptom, ...(stack !== '' && { stack }) };
  const quoted = value === '' ? '' : `: "${withoutAdvice(value)}"`;
  if ((logsQuotaPanic(value) || lacksType(value, version)) && message !== CONNECTION_LOOP) {
    const observed = `exceeding the memory quota caused a panic${quoted}`;
    return { ...facts, kind: 'session panic', symptom: UNTYPED_CANCELLATION, observed };
  }
  if (message === CONNECTION_LOOP) {
    const observed = `the session panicked, and the server closed its connection${quoted}`;
    const violation = { ...facts, kind: 'session panic', observed } as const;
    // Any step of the planner may be the one that exceeds the quota.
    const isOfPrepare = isIntendedPanic(value) && stack.includes('(*PrepareExec).Next');
    return isOfPrepare ? { ...violation, symptom: CANCELLED_PREPARE } : violation;
  }
  // Some recover sites log only the stack.
  const isCancellation =
    value === '' ? CANCELLING_FRAME.test(tidbFrames(stack)[0] ?? '') : isIntendedPanic(value);
  if (isCancellation) return undefined;
  const violation = { ...facts, kind: 'worker panic', observed: `${message}${quoted}` } as const;
  const closer = value.includes('close of closed channel') ? repeatedCloser(stack) : undefined;
  return closer === undefined ? violation : { ...violation, symptom: closer };
}

/**
 * The causes among the panics of one execution. After the first, its workers meet the state that it
 * has left, and outer recover sites log it again without a stack. The loss of the session is a
 * defect of its own, because a recovered panic must not end it. An expected panic causes no other.
 */
export function originalPanics(
  panics: readonly LoggedPanic[],
  isExpected: IsExpected,
  version: string | undefined,
): ContractViolation[] {
  const originals: (readonly [LoggedPanic, ContractViolation])[] = [];
  for (const panic of panics.toSorted((a, b) => Number(a.stack === '') - Number(b.stack === ''))) {
    const violation = violationOn(version, panic);
    if (violation === undefined) continue;
    const follows = ([earlier, cause]: (typeof originals)[number]): boolean => {
      const isRepeated =
        cause.symptom === violation.symptom ||
        (panic.stack === '' && hasValueOf(earlier, panic.value));
      return cause.kind === violation.kind && (isRepeated || !isExpected(cause));
    };
    if (!originals.some(follows)) originals.push([panic, violation]);
  }
  return originals.map(([, violation]) => violation);
}

/** Whether an error or a later log entry passes a panic on. Some recover sites log no value. */
export function hasValueOf({ value }: LoggedPanic, text: string): boolean {
  return text.includes(value.replace(/^runtime error: /, ''));
}

export function endsConnection({ message }: LoggedPanic): boolean {
  return message === CONNECTION_LOOP;
}

export function closesConnection({ kind, symptom }: ContractViolation): boolean {
  return kind === 'session panic' && symptom !== UNTYPED_CANCELLATION;
}

export function crashViolation(crash: LoggedPanic | Crash): ContractViolation {
  const { message, value, stack } = crash;
  const facts = {
    kind: 'dead server',
    ...crashSymptom(crash),
    ...(stack !== '' && { stack }),
  } as const;
  if ('node' in crash) {
    const { expected = `${crash.node} runs until a fault stops it` } = crash;
    return { ...facts, rule: 'servers.stayed-up', expected, observed: crash.description };
  }
  const observed = `the server died: ${[withoutAdvice(value), message].filter(Boolean).join('; ')}`;
  return { ...NO_PANIC, ...facts, observed };
}

/** Outside TiDB's own code, one place reports many failures, so the message counts too. */
function crashSymptom({
  message,
  value,
  stack,
  location,
}: LoggedPanic): Pick<ContractViolation, 'symptom'> {
  // A recursion in shared code, such as the memory tracker, fills the stack and hides its caller.
  const recursion = value.includes('stack overflow') ? frameName(tidbFrames(stack)[0]) : undefined;
  const frame = topFrame(stack) ?? recursion;
  if (frame !== undefined) return { symptom: frame };
  const place = location?.split('/').slice(-2).join('/') ?? topClusterFrame(stack);
  if (place === undefined) return { symptom: symptomOfText(value || message) };
  const withoutKeys = symptomOfText(value.replaceAll(/\b[\dA-F]{8,}\b/gi, 'N'));
  return { symptom: `${place} ${withoutKeys}` };
}

/** A quota error without the advice and the connection id that follow its first sentence. */
function withoutAdvice(error: string): string {
  return error.replace(/ Please try .*|\[conn(?:_id)?=\d+\]$/, '');
}
