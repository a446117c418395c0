import { AsyncResource } from 'node:async_hooks';
import type { Callback, InterceptedCall, Patches } from './patches.ts';
import { scopes } from './scope.ts';

/**
 * Node's thread pool completes its jobs in any order. Virtual time stands still for those that a
 * simulated process starts, and their results are delivered in the order of the calls.
 */
export function interceptThreadPool(patches: Patches): void {
  const fs = process.getBuiltinModule('node:fs');
  const crypto = process.getBuiltinModule('node:crypto');
  for (const module of [fs, crypto, process.getBuiltinModule('node:zlib')]) {
    // Each function with a callback has a synchronous twin. `randomFill` is seeded instead.
    const names = Object.keys(module).filter((name) => `${name}Sync` in module);
    for (const name of names) if (name !== 'randomFill') patches.intercept(module, name, inOrder);
  }
  const subtle: object = Object.getPrototypeOf(crypto.webcrypto.subtle);
  for (const owner of [fs.promises, subtle]) {
    for (const name of Object.keys(owner)) patches.intercept(owner, name, settledInOrder);
  }
  // Absent with `node --jitless`.
  const wasm: object = Reflect.get(globalThis, 'WebAssembly') ?? {};
  for (const name of ['compile', 'instantiate']) patches.intercept(wasm, name, settledInOrder);
}

function inOrder({ scope, args, real }: InterceptedCall): unknown {
  const callback = args.at(-1);
  if (scope.isReal || typeof callback !== 'function') return real();
  let done: Callback = () => {};
  const results = new Promise<unknown[]>((resolve) => {
    done = (...given) => resolve(given);
  });
  const returned = scopes.run({ ...scope, isReal: true }, () => real([...args.slice(0, -1), done]));
  const call = AsyncResource.bind(callback as Callback);
  void scope.process.waitFor(results).then((given) => scope.process.run(() => call(...given)));
  return returned;
}

function settledInOrder({ scope, real }: InterceptedCall): unknown {
  if (scope.isReal) return real();
  const result = scopes.run({ ...scope, isReal: true }, () => real());
  return result instanceof Promise ? scope.process.waitFor(result) : result;
}
