import { isPlain } from './copies.ts';

/** Objects that one snapshot copies at most. A result may lead to a whole framework. */
const OBJECTS_MAX = 1000;

/**
 * Replaces the proxies in a value by copies of their data, as `toJSON` or their own properties give
 * it. A value without proxies is returned as it is.
 */
export function snapshot(value: unknown, isRemote: (value: unknown) => boolean): unknown {
  const copies = new Map<unknown, unknown>();
  const visit = (part: unknown): unknown => {
    if (!isRemote(part) && !isPlain(part)) return part;
    if (copies.has(part)) return copies.get(part);
    if (typeof part === 'function' || (isRemote(part) && copies.size >= OBJECTS_MAX))
      return undefined;
    const source = isRemote(part) ? contentOf(part as object) : part;
    if (!isRemote(source) && !isPlain(source)) return source;
    const copy = Array.isArray(source) ? [] : {};
    copies.set(part, copy);
    let hasChanged = isRemote(part);
    for (const [key, member] of Object.entries(source as object)) {
      const copied = visit(member);
      hasChanged ||= !Object.is(copied, member);
      Object.defineProperty(copy, key, {
        value: copied,
        enumerable: true,
        writable: true,
        configurable: true,
      });
    }
    if (!hasChanged) copies.set(part, part);
    return copies.get(part);
  };
  return visit(value);
}

function contentOf(remote: object): unknown {
  if (remote instanceof Map) return new Map(remote);
  if (remote instanceof Set) return new Set(remote);
  const toJson: unknown = Reflect.get(remote, 'toJSON');
  return typeof toJson === 'function' ? Reflect.apply(toJson, remote, []) : remote;
}
