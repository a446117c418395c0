import type { ExecutionRecord } from './execution.ts';
import { judge } from './judge.ts';
import { redactError, redactPanic } from './redact.ts';
import { signatureOf, symptomOfText } from './signature.ts';

/**
 * A record whose errors and panics quote no values, because the sentences of a result repeat them.
 * Its violations must stay the same, so an error whose text is a signature keeps that much.
 */
export function redactErrors(record: ExecutionRecord): ExecutionRecord {
  const { error, nextFailure, panics } = record;
  if (error === undefined && nextFailure === undefined && !panics?.length) return record;
  const redacted = {
    ...record,
    ...(error && { error: redactError(error) }),
    ...(nextFailure && { nextFailure: { ...nextFailure, error: redactError(nextFailure.error) } }),
    ...(panics && { panics: panics.map(redactPanic) }),
  };
  const signatures = signaturesOf(record);
  if (signaturesOf(redacted) === signatures) return redacted;
  const brief = { ...redacted, ...(error && { error: symptomOfText(error) }) };
  return signaturesOf(brief) === signatures ? brief : record;
}

/** Also those that a panic hides until it is expected. */
function signaturesOf(record: ExecutionRecord): string {
  return judge(record, () => true)
    .map(signatureOf)
    .join();
}
