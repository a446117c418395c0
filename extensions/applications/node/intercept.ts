/**
 * Node as a simulated process sees it. Each replacement asks which code is calling (`scope.ts`), so
 * Wavetank's own code and a test runner keep real clocks and sockets.
 */
import { type AsyncHook, createHook } from 'node:async_hooks';
import { interceptClocks, interceptDate } from './clocks.ts';
import { interceptFetch, interceptNetwork } from './network.ts';
import type { NodeProcess } from './node-process.ts';
import type { Patches, Realm } from './patches.ts';
import { interceptPrograms } from './programs.ts';
import { interceptMath, interceptRandomness } from './randomness.ts';
import { activeScope } from './scope.ts';
import { interceptThreadPool } from './thread-pool.ts';
import { adoptImmediate, adoptTimeout, type NodeImmediate, type NodeTimeout } from './timers.ts';
import { interceptUncontrolled } from './uncontrolled.ts';

/** Replaces the functions of Node's built-in modules. */
export function interceptModules(patches: Patches): void {
  interceptClocks(patches);
  interceptRandomness(patches);
  interceptThreadPool(patches);
  interceptUncontrolled(patches);
  interceptNetwork(patches);
  interceptPrograms(patches);
}

export function interceptGlobals(patches: Patches, realm: Realm): void {
  interceptDate(patches, realm);
  interceptMath(patches, realm);
  interceptFetch(patches, realm);
}

/** Receives an asynchronous resource that a simulated process has created. */
export type OnResource = (owner: NodeProcess, id: number, type: string, resource: object) => void;

/** A hook that takes over every timer, whichever function was called for it. */
export function timerHook(onResource?: OnResource): AsyncHook {
  return createHook({
    init(id, type, _, resource) {
      if (type === 'PROMISE' || type === 'TickObject') return;
      const scope = activeScope();
      if (scope === undefined || scope.isReal) return;
      if (type === 'Timeout') adoptTimeout(scope.process, resource as NodeTimeout);
      else if (type === 'Immediate') adoptImmediate(scope.process, resource as NodeImmediate);
      onResource?.(scope.process, id, type, resource);
    },
    // Node 24 and later can leave promises out, which makes them faster.
    ...{ trackPromises: false },
  });
}
