/**
 * Lets a definition use the values of an application in another process, and the reverse.
 *
 * Functions, class instances and everything that the definition passes stay where they are, and
 * cross as proxies. So a callback runs in the test, and a list of the test is filled by the
 * application. Plain data that the application returns or passes is copied, so that it outlives a
 * kill.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { types } from 'node:util';
import type { RequestId } from '../node/kernel.ts';
import type { NodeProcess } from '../node/node-process.ts';
import { activeScope, scopes } from '../node/scope.ts';
import { build, copiedKindOf, isCloned, isData, partsOf } from './copies.ts';
import type { Encoded } from './encoded.ts';
import { OPERATIONS, type ProxyOperation, remoteObject } from './remote-object.ts';

/** Values that each process has of its own, so that `instanceof Map` holds across the link. */

// biome-ignore format: a word list is easier to scan in rows
const CLASSES = [
  'Object', 'Function', 'Array', 'Map', 'Set', 'Promise', 'Error', 'Date', 'RegExp', 'String',
  'Number', 'Boolean',
] as const;

const INTRINSICS: ReadonlyMap<string, unknown> = new Map<string, unknown>([
  ...CLASSES.flatMap((name): [string, unknown][] => [
    [name, globalThis[name]],
    [`${name}.prototype`, globalThis[name].prototype],
  ]),
  ...Object.getOwnPropertyNames(Symbol)
    .map((name): [string, unknown] => [`Symbol.${name}`, Reflect.get(Symbol, name)])
    .filter(([, value]) => typeof value === 'symbol'),
]);

const INTRINSIC_NAMES: ReadonlyMap<unknown, string> = new Map(
  [...INTRINSICS].map(([name, value]) => [value, name]),
);

/** The place of a call in the asynchronous contexts of both sides. */
interface Caller {
  readonly request: RequestId | undefined;
  /** The caller's context. */
  readonly context: number | undefined;
  /** The callee's context that the caller continues. */
  readonly origin: number | undefined;
}

type Outcome = readonly [hasThrown: boolean, value: Encoded];

export interface MembraneMethods {
  operate(operation: ProxyOperation, args: readonly Encoded[], caller: Caller): Outcome;
  settle(promise: number, outcome: Outcome): void;
}

export interface OtherSide extends MembraneMethods {
  isRunning(): boolean;
}

type Context = ReturnType<typeof AsyncLocalStorage.snapshot>;

export class Membrane implements MembraneMethods {
  /** Receives the arguments of each call of the other side. */
  onCall: ((args: readonly unknown[]) => void) | undefined = undefined;
  /** The values of this side that the other side knows, by id. */
  private readonly exported: unknown[] = [];
  private readonly exportIds = new Map<unknown, number>();
  /** The proxies, copied errors and symbols of the other side's values. */
  private readonly imported = new Map<number, unknown>();
  private readonly importIds = new Map<unknown, number>();
  private readonly pending = new Map<number, Resolvers>();

  /** @param copiesData true on the application's side */
  constructor(
    private readonly process: NodeProcess,
    private readonly other: OtherSide,
    private readonly copiesData: boolean,
  ) {}

  operate(operation: ProxyOperation, args: readonly Encoded[], caller: Caller): Outcome {
    const { request, context, origin } = caller;
    const perform = (): Outcome => {
      try {
        const values = args.map((each) => this.decode(each));
        const result: unknown = Reflect.apply(OPERATIONS[operation], undefined, values);
        // A property is state of the application, and the keys are a new list.
        const copies = operation === 'ownKeys' || (this.copiesData && operation !== 'get');
        return [false, this.encode(result, copies)];
      } catch (error) {
        return [true, this.encode(error)];
      }
    };
    const scoped = () => scopes.run({ process: this.process, request, origin: context }, perform);
    return origin === undefined ? scoped() : (this.exported[origin] as Context)(scoped);
  }

  settle(promise: number, [hasThrown, value]: Outcome): void {
    this.pending.get(promise)?.[hasThrown ? 'reject' : 'resolve'](this.decode(value));
    this.pending.delete(promise);
  }

  /** @param parents the values that are being copied around this one */
  encode(value: unknown, copies = this.copiesData, parents: readonly object[] = []): Encoded {
    const isPrimitive = Object(value) !== value && typeof value !== 'symbol';
    if (isPrimitive) return { type: 'copy', value };
    const own = this.importIds.get(value);
    if (own !== undefined) return { type: 'own', id: own };
    const intrinsic = INTRINSIC_NAMES.get(value);
    if (intrinsic !== undefined) return { type: 'intrinsic', name: intrinsic };
    if (typeof value !== 'symbol') return this.encodeObject(value as object, copies, parents);
    const name = Symbol.keyFor(value);
    if (name !== undefined) return { type: 'registered', name };
    return { type: 'symbol', id: this.idOf(value), description: value.description };
  }

  decode(encoded: Encoded): unknown {
    switch (encoded.type) {
      case 'copy':
        return encoded.value;
      case 'own':
        return this.exported[encoded.id];
      case 'intrinsic':
        return INTRINSICS.get(encoded.name);
      case 'registered':
        return Symbol.for(encoded.name);
      case 'symbol':
        return this.import(encoded.id, () => Symbol(encoded.description));
      case 'promise':
        return this.import(encoded.id, () => this.pendingPromise(encoded.id));
      case 'reference':
        return this.import(encoded.id, () =>
          remoteObject(encoded.shape, (operation, ...args) =>
            this.perform(encoded.id, operation, args),
          ),
        );
      case 'parts': {
        const parts = encoded.parts.map((part) => this.decode(part));
        const copy = (): unknown => build(encoded.kind, parts);
        return encoded.id === undefined ? copy() : this.import(encoded.id, copy);
      }
    }
  }

  /** Whether the value stands for one of the other side. */
  isRemote(value: unknown): boolean {
    return types.isProxy(value) && this.importIds.has(value);
  }

  private encodeObject(value: object, copies: boolean, parents: readonly object[]): Encoded {
    const shape =
      typeof value === 'function' ? 'function' : Array.isArray(value) ? 'array' : 'object';
    const reference = (): Encoded => ({ type: 'reference', id: this.idOf(value), shape });
    if (shape === 'function' || types.isProxy(value) || parents.includes(value)) return reference();
    if (isCloned(value)) return { type: 'copy', value };
    // A subclass may be lazy, or have further methods.
    if (
      types.isPromise(value) &&
      value.constructor.name === 'Promise' &&
      Object.keys(value).length === 0
    ) {
      return this.encodePromise(value);
    }
    const kind = copiedKindOf(value) ?? (copies && isData(value) ? shape : undefined);
    if (kind === undefined) return reference();
    const within = [...parents, value];
    const parts = Array.from(partsOf(kind, value), (part) => this.encode(part, copies, within));
    // With the id, `error instanceof app.SoldOut` examines the original.
    return { type: 'parts', kind, parts, ...(kind === 'error' && { id: this.idOf(value) }) };
  }

  private encodePromise(promise: Promise<unknown>): Encoded {
    const isNew = !this.exportIds.has(promise);
    const id = this.idOf(promise);
    const settle = (hasThrown: boolean) => (value: unknown) => {
      if (this.other.isRunning()) this.other.settle(id, [hasThrown, this.encode(value)]);
    };
    if (isNew) promise.then(settle(false), settle(true));
    return { type: 'promise', id };
  }

  private pendingPromise(id: number): Promise<unknown> {
    return new Promise((resolve, reject) => this.pending.set(id, { resolve, reject }));
  }

  private perform(id: number, operation: ProxyOperation, args: readonly unknown[]): unknown {
    const { process } = this;
    if (!this.other.isRunning()) {
      // A promise looks for `then` in every value that passes through it.
      if (operation === 'get' && args[0] === 'then') return undefined;
      throw new Error(
        `this object ended with its process (${process.name}): keep a copy of its data`,
      );
    }
    const scope = activeScope();
    const isCall = operation === 'apply' || operation === 'construct';
    if (isCall && args.length > 1) this.onCall?.(args.slice(1));
    const caller = {
      request: scope?.request,
      context: isCall ? this.exported.push(AsyncLocalStorage.snapshot()) - 1 : undefined,
      origin: scope?.process === process ? scope.origin : undefined,
    };
    // The receiver of a method must be the original.
    const encoded = args.map((arg, i) =>
      this.encode(arg, this.copiesData && !(operation === 'apply' && i === 0)),
    );
    const [hasThrown, value] = this.other.operate(
      operation,
      [{ type: 'own', id }, ...encoded],
      caller,
    );
    if (hasThrown) throw this.decode(value);
    return this.decode(value);
  }

  private idOf(value: unknown): number {
    const id = this.exportIds.get(value) ?? this.exported.push(value) - 1;
    this.exportIds.set(value, id);
    return id;
  }

  private import(id: number, create: () => unknown): unknown {
    if (this.imported.has(id)) return this.imported.get(id);
    const value = create();
    this.imported.set(id, value);
    this.importIds.set(value, id);
    return value;
  }
}

interface Resolvers {
  resolve(value: unknown): void;
  reject(reason: unknown): void;
}
