import { type AsyncScope, activeScope } from './scope.ts';

export type Callback = (...args: unknown[]) => unknown;

/** The globals of a JavaScript realm. Jest runs each test file in one of its own. */
export type Realm = typeof globalThis;

/** A call of one of Node's functions from a simulated process. */
export interface InterceptedCall {
  readonly scope: AsyncScope;
  readonly args: unknown[];
  readonly self: unknown;
  /** Calls Node's function, by default with the same arguments. */
  real(args?: unknown[]): unknown;
}

/** Changes to Node's globals and built-in modules, which can all be undone. */
export class Patches {
  private readonly undos: (() => void)[] = [];

  /**
   * Replaces a function for simulated processes; all other callers still reach Node's. A package
   * may keep the replacement, which stays correct after `undo` and in later runs.
   */
  intercept(owner: object, name: string, simulated: (call: InterceptedCall) => unknown): void {
    const original: unknown = Reflect.get(owner, name);
    if (typeof original !== 'function') return;
    const real = original as Callback;
    function either(this: unknown, ...args: unknown[]): unknown {
      const scope = activeScope();
      if (scope === undefined) return real.apply(this, args);
      return simulated({ scope, args, self: this, real: (own = args) => real.apply(this, own) });
    }
    Object.defineProperties(either, Object.getOwnPropertyDescriptors(real));
    this.set(owner, name, either);
  }

  /** Like `intercept`, for a property that is read, not called. */
  interceptValue(
    owner: object,
    name: string,
    simulated: (scope: AsyncScope, real: unknown) => unknown,
  ): void {
    const before = Object.getOwnPropertyDescriptor(owner, name);
    if (before === undefined) return;
    function get(this: unknown): unknown {
      const scope = activeScope();
      const real: unknown = before?.get === undefined ? before?.value : before.get.call(this);
      return scope === undefined ? real : simulated(scope, real);
    }
    Object.defineProperty(owner, name, { get, configurable: true });
    this.undos.push(() => Object.defineProperty(owner, name, before));
  }

  set(owner: object, name: string, value: unknown): void {
    const before = Object.getOwnPropertyDescriptor(owner, name);
    const enumerable = before?.enumerable ?? false;
    Object.defineProperty(owner, name, { value, enumerable, writable: true, configurable: true });
    this.undos.push(() => {
      // A package that has wrapped the replacement in the meantime keeps its wrapper.
      if (Reflect.get(owner, name) !== value) return;
      if (before === undefined) Reflect.deleteProperty(owner, name);
      else Object.defineProperty(owner, name, before);
    });
  }

  setVariable(env: NodeJS.ProcessEnv, name: string, value: string): void {
    const before = env[name];
    env[name] = value;
    this.undos.push(() => {
      if (before === undefined) delete env[name];
      else env[name] = before;
    });
  }

  undo(): void {
    for (const undo of this.undos.splice(0).reverse()) undo();
  }
}
