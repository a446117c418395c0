import { createHook } from 'node:async_hooks';
import { activeScope } from './scope.ts';
import { adoptImmediate, adoptTimeout, type NodeImmediate, type NodeTimeout } from './timers.ts';

/** Requests that Node or a native add-on answers once, from the thread pool. */
const ONE_SHOT = /^FSREQ|REQUEST$|^FILEHANDLECLOSEREQ$|^[\w-]+:\w*Worker$|^napi_rs_async_work$/;

/** Resources that may call back at any time, with their descriptions. */
const UNCONTROLLED: Readonly<Record<string, string>> = {
  PROCESSWRAP: 'a child process',
  WORKER: 'a worker thread',
  FSEVENTWRAP: 'a file watcher',
  STATWATCHER: 'a file watcher',
};

/** Sees every asynchronous resource that Node creates, whichever function was called for it. */
export const resourceHook = createHook({
  init(id, type, _, resource) {
    if (type === 'PROMISE' || type === 'TickObject') return;
    const scope = activeScope();
    if (scope === undefined || scope.isReal) return;
    const { process } = scope;
    if (type === 'Timeout') adoptTimeout(process, resource as NodeTimeout);
    else if (type === 'Immediate') adoptImmediate(process, resource as NodeImmediate);
    else if (process.outsideCalls > 0) return;
    else if (ONE_SHOT.test(type)) process.machine.realWork.started(id, process, type, resource);
    else if (type === 'ZLIB') {
      const at = new Error();
      // The synchronous functions create one too, but are done with it within the same turn.
      queueMicrotask(() => {
        if (Reflect.get(resource, 'buffer')) process.escaped('a zlib stream', at);
      });
    } else if (UNCONTROLLED[type] !== undefined) process.escaped(UNCONTROLLED[type], new Error());
  },
  // Node 24 and later can leave promises out, which makes them faster.
  ...{ trackPromises: false },
});
