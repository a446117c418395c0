/** A failed assertion in a user's case is a violation. Any other error is a defect of the case. */
import { messageOf } from '../errors/error-message.ts';
import type { Op } from '../history.ts';

const PREFIX = 'an assertion failed: ';

/** Recognizes the errors of `node:assert`, Chai, Vitest and Jest. */
export function isFailedAssertion(error: unknown): boolean {
  if (typeof error !== 'object' || error === null) return false;
  return ('name' in error && error.name === 'AssertionError') || 'matcherResult' in error;
}

export function describeAssertion(error: unknown): string {
  return PREFIX + messageOf(error).replace(/\s+/g, ' ').replace(' , at ', ', at ');
}

export function hasFailedAssertion({ error }: Op): boolean {
  return error?.startsWith(PREFIX) === true;
}
