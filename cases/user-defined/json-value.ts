import { toInt } from '../../cluster/shared/datum.ts';

const REMEDIES: Readonly<Record<string, string>> = {
  Map: 'use Object.fromEntries(map)',
  Set: 'use [...set]',
  Promise: 'await it',
};
const PLAIN_DATA = 'use plain objects, arrays, strings, finite numbers, booleans and null';

/**
 * A copy of a value as the saved history will have it, so that rules see the same during a run and
 * in `wavetank check`. Integers beyond 2^53 become strings. Throws if JSON would lose a part.
 *
 * @param subject names the value in that error
 */
export function jsonValue(whole: unknown, subject: string): unknown {
  const parents: object[] = [];
  const refuse = (what: string, remedy = PLAIN_DATA): never => {
    throw new Error(`${subject} contains ${what}, which the history cannot save: ${remedy}`);
  };
  const copy = (value: unknown): unknown => {
    if (typeof value === 'bigint') {
      const int = toInt(value);
      return typeof int === 'number' ? int : String(int);
    }
    if (typeof value === 'function' || typeof value === 'symbol')
      return refuse(`a ${typeof value}`);
    if (typeof value === 'number' && !Number.isFinite(value)) return refuse(String(value));
    if (typeof value !== 'object' || value === null) return value;
    if (parents.includes(value)) return refuse('a circular reference', 'remove it');
    parents.push(value);
    const copied = copyObject(value);
    parents.pop();
    return copied;
  };
  const copyObject = (value: object): unknown => {
    if (Array.isArray(value)) return Array.from(value, (item) => copy(item) ?? null);
    if ('toJSON' in value && typeof value.toJSON === 'function') return copy(value.toJSON());
    if (!isPlain(value)) {
      const { name } = value.constructor;
      return refuse(`an instance of ${name}`, REMEDIES[name]);
    }
    const defined = Object.entries(value).filter(([, part]) => part !== undefined);
    return Object.fromEntries(defined.map(([name, part]) => [name, copy(part)]));
  };
  return copy(whole);
}

/** Jest runs a test in a realm with an `Object.prototype` of its own. */
function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
