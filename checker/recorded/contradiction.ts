/**
 * Decides whether the value of a completion contradicts that of its invocation. A completion may
 * add results and may omit its arguments, but it cannot report other arguments.
 */

type Fields = Readonly<Record<string, unknown>>;

/** Their value is an argument. That of any other operation is a result, perhaps with its key. */
const WITH_ARGUMENT = new Set('write put append cas add broadcast enqueue transfer'.split(' '));
/** The checkers take the written value from the completion, so it cannot be a mere status. */
const STORES_VALUE = new Set(['write', 'put', 'append', 'enqueue']);
const READS: ReadonlySet<unknown> = new Set(['r', 'read', 'get', 'poll']);

/** @param isOk false if the value of the completion may be an error or a partial result */
export function contradicts(
  f: string,
  invoked: unknown,
  completed: unknown,
  isOk: boolean,
): boolean {
  if (isTransaction(invoked)) {
    if (isTransaction(completed)) return transactionDiffers(invoked, completed, isOk);
    return isOk;
  }
  if (invoked === null || completed === null) return false;
  return WITH_ARGUMENT.has(f)
    ? argumentDiffers(f, invoked, completed, isOk)
    : keyDiffers(f, invoked, completed);
}

function transactionDiffers(invoked: unknown[][], completed: unknown[][], isOk: boolean): boolean {
  if (isOk && completed.length < invoked.length) return true;
  // The order of the reads does not matter in a transaction that writes nothing.
  const isReadOnly = invoked.every(([name]) => READS.has(name));
  const remaining = [...invoked];
  return completed.some((step) => {
    const at = remaining.findIndex((asked) => isSameStep(asked, step));
    remaining.splice(at, 1);
    return at < 0 || (at > 0 && !isReadOnly);
  });
}

function isSameStep([name, key, value]: unknown[], completed: unknown[]): boolean {
  const [completedName, completedKey, result] = completed;
  if (!refines(key, completedKey)) return false;
  if (READS.has(name)) return READS.has(completedName);
  // Kafka's send completes with the offset of its message: `[offset value]`.
  const isWithOffset = name === 'send' && Array.isArray(result) && refines(value, result[1]);
  return name === completedName && (isWithOffset || refines(value, result));
}

function argumentDiffers(f: string, invoked: unknown, completed: unknown, isOk: boolean): boolean {
  if (isMap(invoked)) return isMap(completed) && !refines(invoked, completed);
  const [asked, given] = [[invoked].flat(2), [completed].flat(2)];
  const isOtherType = typeof given.at(-1) !== typeof asked.at(-1);
  const isStatus = isOk
    ? !STORES_VALUE.has(f) && !Array.isArray(completed) && (f === 'cas' || isOtherType)
    : isOtherType || asked.length !== given.length || typeof completed === 'string';
  if (isStatus) return false;
  // Either may lack the key, which comes first.
  const shared = Math.min(asked.length, given.length);
  if (Math.abs(asked.length - given.length) > 1 || shared === 0) return true;
  return !refines(asked.slice(-shared), given.slice(-shared));
}

/** A result has its key as `[key result]`, or as `{key result}` for monotonic counters. */
function keyDiffers(f: string, invoked: unknown, completed: unknown): boolean {
  if (isMap(completed)) {
    const keys = isMap(invoked) ? Object.keys(invoked) : [invoked].flat().map(String);
    const namesKeys = keys.length > 0 && (f === 'inc' || (f === 'read' && isMap(invoked)));
    return namesKeys && Object.keys(completed).some((key) => !keys.includes(key));
  }
  if (!isPair(completed)) return false;
  if (isPair(invoked)) return !refines(invoked[0], completed[0]);
  // Jepsen's `sequential` reads a chain by its number.
  return typeof invoked !== 'object' && Array.isArray(completed[1]) && invoked !== completed[0];
}

/** Whether two values are equal, except where the first is nil or a map lacks a field. */
function refines(asked: unknown, given: unknown): boolean {
  if (asked === null || asked === undefined) return true;
  if (Array.isArray(asked)) {
    const isAsLong = Array.isArray(given) && given.length === asked.length;
    return isAsLong && asked.every((one, at) => refines(one, given[at]));
  }
  if (!isMap(asked) || !isMap(given)) return asked === given;
  return Object.keys(asked).every((name) => !(name in given) || refines(asked[name], given[name]));
}

function isTransaction(value: unknown): value is unknown[][] {
  const isStep = (step: unknown): boolean => Array.isArray(step) && typeof step[0] === 'string';
  return Array.isArray(value) && value.length > 0 && value.every(isStep);
}

function isPair(value: unknown): value is [unknown, unknown] {
  return Array.isArray(value) && value.length === 2;
}

function isMap(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
