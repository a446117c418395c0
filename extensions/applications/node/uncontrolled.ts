/**
 * Calls whose results come from the real machine. They are allowed, because they mostly reach only
 * logs. If two runs differ, their results name the call that is to blame.
 */
import { createHash, KeyObject } from 'node:crypto';
import { inspect } from 'node:util';
import type { InterceptedCall, Patches } from './patches.ts';
import { unscoped } from './scope.ts';
import { locationOf } from './source-positions.ts';

const FUNCTIONS = {
  os: ['freemem', 'loadavg', 'uptime'],
  process: ['memoryUsage', 'cpuUsage', 'resourceUsage'],
  crypto: ['generateKeySync', 'generateKeyPairSync', 'generateKey', 'generateKeyPair'],
  fs: ['existsSync', 'readFileSync', 'readdirSync', 'mkdtempSync', 'readFile', 'readdir'],
  'fs/promises': ['readFile', 'readdir', 'mkdtemp'],
} as const;

/** Reads of packages and of source files, of which a start has thousands. */
const CODE = /node_modules|\.[cm]?[jt]sx?$/;

export function interceptUncontrolled(patches: Patches): void {
  for (const [module, names] of Object.entries(FUNCTIONS)) {
    const owner = process.getBuiltinModule(module) as object;
    for (const name of names) {
      patches.intercept(owner, name, (call) => observe(`${module}.${name}`, call));
    }
  }
}

function observe(name: string, { scope, args, real }: InterceptedCall): unknown {
  const [first] = args;
  if (scope.isReal || (name.startsWith('fs') && CODE.test(String(first)))) return real();
  const call = `${name}(${typeof first === 'string' ? inspect(first) : ''})${locationOf(new Error())}`;
  const report = <T>(result: T): T => {
    unscoped(() => scope.process.kernel.observed(call, digestOf(result)));
    return result;
  };
  const callback = args.at(-1);
  if (typeof callback === 'function') {
    return real([...args.slice(0, -1), (...results: unknown[]) => callback(...report(results))]);
  }
  const result = real();
  return result instanceof Promise ? result.then(report) : report(result);
}

/** The result may be a secret, so only its digest leaves the process. */
function digestOf(result: unknown): string {
  // A generated key is always new.
  const text = JSON.stringify(result, (_, part) =>
    part instanceof KeyObject ? Math.random() : part,
  );
  return createHash('sha1').update(String(text)).digest('hex');
}
