import type { FailedAttempt } from '../../shared/failed-request.ts';
import { isRpcError } from '../../sim/index.ts';
import type { ClientObserver, UnservedRequest } from './observer.ts';

/** Asks for the cause at once, because the state that explains the failure does not last. */
export function failedAttempt(
  observer: ClientObserver | undefined,
  attempt: UnservedRequest,
): FailedAttempt {
  const { error } = attempt;
  return {
    failure: isRpcError(error) ? error.reason : error.kind,
    cause: observer?.causeOf(attempt),
  };
}
