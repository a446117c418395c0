/** An operation as a row of the tab Operations, with everything that its filter compares. */
import { quotaEnding } from '../../../checker/errors/errors.ts';
import type { Op } from '../../../checker/history.ts';
import type { TransferValue } from '../../../checker/ledger/ledger-ops.ts';
import { operationWords } from '../../wording/operation-words.ts';

export interface ListedOperation {
  readonly op: Op;
  /** `transfer of 76 from acc7852 to acc9841`. */
  readonly words: string;
  /** Its accounts or keys. An account is a number, without `acc`. */
  readonly keys: readonly string[];
  readonly startTs: string | undefined;
  readonly commitTs: string | undefined;
  /** The checks whose violations name it. */
  readonly checks: readonly string[];
  /** What a search for words looks at. */
  readonly text: string;
}

export const OUTCOMES = { ok: 'ok', fail: 'failed', info: 'unknown' } as const;

/** The fields of a value that name a row, in the built-in cases and by convention. */
const KEY_FIELD = /^(?:a|b|from|to|k|id|item|keys?|accounts?)$|[a-z](?:_id|Id)$/;
const WORDS_LENGTH = 300;

/** @param evidence what the report says about it, such as its connection and its rows */
export function listed(op: Op, checks: readonly string[] = [], evidence = ''): ListedOperation {
  const { txn, error = '', styles = [], outcome } = op;
  const transfer = transferOf(op);
  const whole = transfer
    ? `transfer of ${transfer.amount} from acc${transfer.b} to acc${transfer.a}`
    : operationWords(op);
  const words = whole.length > WORDS_LENGTH ? `${whole.slice(0, WORDS_LENGTH)}…` : whole;
  const [startTs, commitTs] = [txn?.startTs ?? op.startTs ?? op.readTs, txn?.commitTs].map((ts) =>
    ts?.toString(),
  );
  const facts = [transfer?.group, transfer?.server !== undefined && `tidb-${transfer.server}`];
  const blame = checks.length > 0 && `affected ${checks.join(' ')}`;
  const otherNames = [op.f === 'verify' ? 'verification' : undefined, quotaEnding(error, false)];
  const text = [op.f, whole, OUTCOMES[outcome], outcome, error, startTs, commitTs, blame]
    .concat(facts, styles, otherNames, evidence)
    .filter(Boolean)
    .join(' ');
  return { op, words, keys: keysOf(op), startTs, commitTs, checks, text };
}

/** Undefined for any other operation than a transfer of the ledger. */
export function transferOf({ f, value }: Op): TransferValue | undefined {
  const isLedger =
    typeof value === 'object' && value !== null && 'group' in value && 'cidA' in value;
  return f === 'transfer' && isLedger ? (value as TransferValue) : undefined;
}

function keysOf({ f, value }: Op): string[] {
  // `from` is the number of a row there, and not an account.
  if (f === 'load') return [];
  const keys: string[] = [];
  const isPair = Array.isArray(value) && value.length === 2 && typeof value[0] !== 'object';
  collectKeys(isPair ? [f, ...value] : value, false, keys);
  return keys;
}

function collectKeys(value: unknown, isKey: boolean, keys: string[]): void {
  if (typeof value !== 'object' || value === null) {
    if (isKey) keys.push(String(value).toLowerCase());
  } else if (!Array.isArray(value)) {
    for (const [name, field] of Object.entries(value))
      collectKeys(field, KEY_FIELD.test(name), keys);
  } else if (!isKey && value.length === 3 && typeof value[0] === 'string') {
    // A micro-operation: its name, the key and the value.
    collectKeys(value[1], true, keys);
  } else for (const element of value) collectKeys(element, isKey, keys);
}
