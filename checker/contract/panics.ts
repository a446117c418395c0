/** The clause "no panic other than a known cancellation", which `explain` applies to logs too. */
import { isIntendedPanic, logsQuotaPanic } from './errors.ts';
import type { LoggedPanic } from './execution.ts';
import type { ContractProblem } from './finding.ts';
import { frameName, repeatedCloser, tidbFrames, topFrame } from './go-stack.ts';
import { symptomOfText } from './signature.ts';

export const NO_PANIC = {
  rule: 'quota.no-panic',
  expected: 'a result or the typed error 8175 or 8176, and the session stays usable',
} as const;

/** The symptom of TiDB issue 32624. Its frame is only that of the last allocation. */
export const UNTYPED_CANCELLATION = 'untyped cancellation';

/** The last recover site of a connection, which closes it. Source: TiDB `server/conn.go`. */
const CONNECTION_LOOP = 'connection running loop panic';

/** The code that cancels a statement by panicking. */
const CANCELLING_FRAME = /^util\/memory\.|PanicOnExceed\)\.Action$/;

/** Undefined if the panic is how TiDB cancels a statement, and a worker has recovered it. */
export function panicProblem({ message, value, stack }: LoggedPanic): ContractProblem | undefined {
  const symptom = topFrame(stack) ?? symptomOfText(value || message);
  const facts = { ...NO_PANIC, symptom, ...(stack !== '' && { stack }) };
  const quoted = value === '' ? '' : `: "${withoutAdvice(value)}"`;
  if (logsQuotaPanic(value) && message !== CONNECTION_LOOP) {
    const observed = `exceeding the memory quota caused a panic${quoted}`;
    return { ...facts, kind: 'session panic', symptom: UNTYPED_CANCELLATION, observed };
  }
  if (message === CONNECTION_LOOP) {
    const observed = `the session panicked, and the server closed its connection${quoted}`;
    return { ...facts, kind: 'session panic', observed };
  }
  // Some recover sites log only the stack.
  const isCancellation =
    value === '' ? CANCELLING_FRAME.test(tidbFrames(stack)[0] ?? '') : isIntendedPanic(value);
  if (isCancellation) return undefined;
  const problem = { ...facts, kind: 'worker panic', observed: `${message}${quoted}` } as const;
  const closer = value.includes('close of closed channel') ? repeatedCloser(stack) : undefined;
  return closer === undefined ? problem : { ...problem, symptom: closer, former: { symptom } };
}

/**
 * The causes among the panics of one execution. After the first, its workers meet the state that it
 * has left, and outer recover sites log it again without a stack. The loss of the session is a
 * defect of its own, because a recovered panic must not end it.
 */
export function originalPanics(panics: readonly LoggedPanic[]): ContractProblem[] {
  const problems = panics.flatMap((panic) => panicProblem(panic) ?? []);
  return [...new Set(problems.map(({ kind }) => kind))].map((kind) => {
    const alike = problems.filter((problem) => problem.kind === kind);
    return alike.find(({ stack }) => stack !== undefined) ?? (alike[0] as ContractProblem);
  });
}

export function crashProblem({ message, value, stack }: LoggedPanic): ContractProblem {
  // A recursion in shared code, such as the memory tracker, fills the stack and hides its caller.
  const recursion = value.includes('stack overflow') ? frameName(tidbFrames(stack)[0]) : undefined;
  return {
    ...NO_PANIC,
    kind: 'dead server',
    symptom: topFrame(stack) ?? recursion ?? symptomOfText(value || message),
    observed: `the server died: ${[withoutAdvice(value), message].filter(Boolean).join('; ')}`,
    ...(stack !== '' && { stack }),
  };
}

/** A quota error without the advice and the connection id that follow its first sentence. */
function withoutAdvice(error: string): string {
  return error.replace(/ Please try .*|\[conn(?:_id)?=\d+\]$/, '');
}
