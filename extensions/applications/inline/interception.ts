/**
 * The functions of a definition are closures, so they run in the test's own process: `start`,
 * `perform`, the stubs, and an application that is written inline or imported statically. There,
 * Node is replaced only during a run, and only for that code.
 */
import { syncBuiltinESMExports } from 'node:module';
import { DATABASE_URL } from '../database-url.ts';
import { interceptClocks, interceptDate } from '../node/clocks.ts';
import { interceptGlobals, interceptModules, timerHook } from '../node/intercept.ts';
import { Patches, type Realm } from '../node/patches.ts';
import { interceptMath, interceptRandomness } from '../node/randomness.ts';
import { scopes } from '../node/scope.ts';
import { simulatedOf } from '../runtime/process.ts';
import { exhaustRandomPools } from '../runtime/random-pools.ts';
import { interceptProcess } from './process-object.ts';

/** Requests that Node or a native add-on answers once, from the thread pool. */
const ONE_SHOT = /^FSREQ|REQUEST$|^FILEHANDLECLOSEREQ$|^[\w-]+:\w*Worker$|^napi_rs_async_work$/;

const patches = new Patches();
/** Runs in progress: the tests of a file may be concurrent. */
let runs = 0;
/** The realm of the test file, if it is not Node's own. */
let sandbox: WeakRef<Realm> | undefined;

const resources = timerHook((process, id, type, resource) => {
  const { loop } = simulatedOf({ process }).machine;
  if (type === 'Immediate') loop.stir();
  else if (process.outsideCalls > 0) return;
  else if (ONE_SHOT.test(type)) loop.realWork.started(id, process, type, resource);
  else if (type === 'ZLIB') {
    const at = new Error();
    // The synchronous functions create one too, but are done with it within the same turn.
    queueMicrotask(() => {
      if (Reflect.get(resource, 'buffer')) process.escaped('a zlib stream', at);
    });
  }
});

/** Announces the realm in which a test runner such as Jest runs the definition. */
export function useRealm(realm: Realm): void {
  if (realm !== globalThis) sandbox = new WeakRef(realm);
}

function realms(): Realm[] {
  const realm = sandbox?.deref();
  return realm === undefined ? [globalThis] : [globalThis, realm];
}

/** The variables as the test sees them. A sandbox has a copy of its own. */
export function testEnvironment(): NodeJS.ProcessEnv {
  return (sandbox?.deref() ?? globalThis).process.env;
}

/** Installs the replacements for one run. Returns the function that restores Node's own. */
export function interceptNode(): () => void {
  if (runs++ === 0) {
    interceptModules(patches);
    interceptProcess(patches);
    for (const realm of realms()) {
      interceptGlobals(patches, realm);
      // Drivers format a `Date` in local time, so the time zone decides the SQL.
      patches.setVariable(realm.process.env, 'TZ', 'UTC');
      patches.setVariable(realm.process.env, 'DATABASE_URL', DATABASE_URL);
    }
    syncBuiltinESMExports();
    resources.enable();
  }
  return () => {
    if (--runs > 0) return;
    resources.disable();
    scopes.disable();
    exhaustRandomPools();
    patches.undo();
    syncBuiltinESMExports();
  };
}

/** Installs clocks and randomness for good, so that packages that are loaded early keep them. */
export function interceptEarly(): void {
  const lasting = new Patches();
  interceptClocks(lasting);
  interceptRandomness(lasting);
  for (const realm of realms()) {
    interceptDate(lasting, realm);
    interceptMath(lasting, realm);
  }
  syncBuiltinESMExports();
}
