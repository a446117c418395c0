import type { FailedAttempt } from '../../shared/failed-request.ts';
import { isRpcError } from '../../sim/index.ts';
import type { RegionInfo } from '../../tikv/request.ts';

/** A request to a store or to PD that was not served. */
export interface UnservedRequest {
  readonly client: number;
  /** Absent if the client knew no node to send it to. */
  readonly server?: number | undefined;
  /** As the client has cached it; absent for a request to PD. */
  readonly region?: RegionInfo;
  readonly sentUs: number;
  /** An RPC error, a region error, or the response of PD. */
  readonly error: { readonly kind: string };
}

export interface AttemptObserver {
  causeOf(attempt: UnservedRequest): FailedAttempt['cause'];
}

/** Asks for the cause at once, because the state that explains the failure does not last. */
export function failedAttempt(
  observer: AttemptObserver | undefined,
  attempt: UnservedRequest,
): FailedAttempt {
  const { error } = attempt;
  return {
    failure: isRpcError(error) ? error.reason : error.kind,
    cause: observer?.causeOf(attempt),
  };
}
