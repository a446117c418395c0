import { inspect } from 'node:util';
import type { Shape } from './encoded.ts';

/** The operations on a value, as its owner performs them. */
export const OPERATIONS = {
  get: (target: object, key: PropertyKey): unknown => Reflect.get(target, key),
  set: (target: object, key: PropertyKey, value: unknown) => Reflect.set(target, key, value),
  has: Reflect.has,
  deleteProperty: Reflect.deleteProperty,
  getPrototypeOf: Reflect.getPrototypeOf,
  ownKeys: Reflect.ownKeys,
  /** Undefined if the property is absent. */
  isEnumerable: (target: object, key: PropertyKey) =>
    Reflect.getOwnPropertyDescriptor(target, key)?.enumerable,
  apply: (target: object, self: unknown, ...args: unknown[]): unknown =>
    Reflect.apply(target as () => unknown, self, args),
  construct: (target: object, type: object, ...args: unknown[]): unknown =>
    Reflect.construct(target as () => unknown, args, type as () => unknown),
  inspect: (target: object): string => inspect(target),
} as const;

export type ProxyOperation = keyof typeof OPERATIONS;

/** A proxy that stands for a value of the other process. */
export function remoteObject(
  shape: Shape,
  perform: (operation: ProxyOperation, ...args: unknown[]) => unknown,
): object {
  const target = emptyOf(shape);
  // `inspect` looks past the traps of a proxy.
  const show = { value: () => perform('inspect'), configurable: true };
  Object.defineProperty(target, inspect.custom, show);
  const isLength = (key: PropertyKey): boolean => shape === 'array' && key === 'length';
  const traps: ProxyHandler<object> = {
    get: (_, key) => perform('get', key),
    set: (_, key, value) => Boolean(perform('set', key, value)),
    has: (_, key) => Boolean(perform('has', key)),
    defineProperty: (_, key, { value }) => Boolean(perform('set', key, value)),
    deleteProperty: (_, key) => Boolean(perform('deleteProperty', key)),
    getPrototypeOf: () => perform('getPrototypeOf') as object | null,
    ownKeys: () => [...(perform('ownKeys') as (string | symbol)[])],
    getOwnPropertyDescriptor(_, key) {
      const enumerable = perform('isEnumerable', key) as boolean | undefined;
      if (enumerable === undefined) return undefined;
      const configurable = !isLength(key);
      return { value: perform('get', key), enumerable, configurable, writable: true };
    },
    apply: (_, self, args) => perform('apply', self, ...args),
    construct: (_, args, type) => perform('construct', type, ...args) as object,
    // A frozen proxy must equal its target, so it becomes a local copy.
    preventExtensions() {
      Reflect.deleteProperty(target, inspect.custom);
      Object.defineProperties(target, Object.getOwnPropertyDescriptors(proxy));
      Object.setPrototypeOf(target, Object.getPrototypeOf(proxy));
      const kept = ['apply', 'construct'];
      for (const name of Object.keys(traps))
        if (!kept.includes(name)) Reflect.deleteProperty(traps, name);
      return Reflect.preventExtensions(target);
    },
  };
  const proxy = new Proxy(target, traps);
  return proxy;
}

function emptyOf(shape: Shape): object {
  if (shape === 'array') return [];
  // A bound class has no `prototype`, which would have to equal that of the original.
  return shape === 'function' ? class {}.bind(null) : {};
}
