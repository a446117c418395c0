/**
 * Node as a simulated process sees it. Each replacement asks which code is calling (`scope.ts`), so
 * the test runner and other tests keep real clocks and sockets even during a run.
 */
import { syncBuiltinESMExports } from 'node:module';
import { DATABASE_URL } from '../database-url.ts';
import { interceptClocks } from './clocks.ts';
import { interceptNetwork } from './network.ts';
import { Patches } from './patches.ts';
import { interceptProcess } from './process-object.ts';
import { exhaustRandomPools } from './random-pools.ts';
import { interceptRandomness } from './randomness.ts';
import { resourceHook } from './resources.ts';
import { scopes } from './scope.ts';
import { interceptThreadPool } from './thread-pool.ts';

const patches = new Patches();
/** Runs in progress: the tests of a file may be concurrent. */
let runs = 0;

/** Installs the replacements for one run. Returns the function that restores Node's own. */
export function interceptNode(): () => void {
  if (runs++ === 0) {
    interceptClocks(patches);
    interceptRandomness(patches);
    interceptThreadPool(patches);
    interceptNetwork(patches);
    interceptProcess(patches);
    // Drivers format a `Date` in local time, so the time zone decides the SQL.
    patches.setVariable('TZ', 'UTC');
    patches.setVariable('DATABASE_URL', DATABASE_URL);
    syncBuiltinESMExports();
    resourceHook.enable();
  }
  return () => {
    if (--runs > 0) return;
    resourceHook.disable();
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
  syncBuiltinESMExports();
}
