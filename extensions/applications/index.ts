/**
 * This extension runs a user's Node application under faults: `import { defineApp, explore } from
 * 'wavetank/app'`.
 *
 * The application runs unmodified, as the workload of a run. Each instance is a child process,
 * which runs only while the simulator waits for it.
 *
 * ```
 *   explore/     seeds, shrink, confirm, report
 *   workload/    clients, instances and checks        command/   the command line of `start`
 *   runtime/     simulated processes and their kernel ─▶ sql/ (faults) ─▶ the simulated cluster
 *      │    └──  inline/   the definition's own functions, which run in the test's process
 *   link/        calls and values between the two processes
 *      │
 *   child/       the preload of a child process       typescript/   hooks of Node's loader
 *
 *   node/        clocks, timers, randomness and sockets, for `inline/` and `child/` alike
 * ```
 *
 * The simulator blocks until the child's event loop is empty, so real work such as a file read
 * takes no virtual time. A *definition* is the object that a test passes to `defineApp`. Its
 * functions are closures, so they stay in the test's process, where an `AsyncLocalStorage` gives
 * them the same simulated clocks and sockets. Connection faults are injected between the
 * application and its SQL session, where the simulator knows whether a statement with a lost
 * response has taken effect. An HTTP status does not show whether a request has worked, so
 * `workload/recovery/` also compares the request's SQL with the SQL of earlier requests of the same
 * kind.
 *
 * One `node:vm` context for each instance would start faster than a child process, but would not
 * isolate the instances. In such a context, Node's errors and buffers fail `instanceof`, a patch of
 * `fs` reaches every instance, `require` of an ES module cannot be isolated, ES modules need a
 * flag, and the heap of an ended instance is not freed. Such shared state makes runs differ. A
 * worker thread is no alternative, because it has no working directory or time zone of its own.
 * Wavetank intercepts each timer when Node creates it. It does not use `@sinonjs/fake-timers`,
 * because that package replaces only the global functions, and so misses `socket.setTimeout` and
 * `AbortSignal.timeout`.
 *
 * Only the exports of this file are public.
 */
import type { Application } from '../../cases/shared/case-definition.ts';
import type { AppDefinition, Host } from './definition.ts';
import { callerFile } from './node/source-positions.ts';
import { problemOfApp } from './validate-definition.ts';
import { kindOfApp } from './workload/app-case.ts';

export type { Application, CaseRandom } from '../../cases/shared/case-definition.ts';
export type { Breach } from '../../checker/user-defined/rule.ts';
export { DATABASE_URL } from './database-url.ts';
export type {
  AppCheckResult,
  AppCheckResult as CheckResult,
  AppDefinition,
  AppRequest,
  CompletedRequest,
  Host,
  Query,
  SkippableCheck,
  Stub,
} from './definition.ts';
export { explore } from './explore/explore.ts';
export { ExploreError } from './explore/explore-error.ts';
export type { Explored, ExploreRequest, PinnedFault } from './explore/request.ts';

/**
 * Turns an application into a case for `explore`, `simulate`, `run` and the command line. Throws a
 * `TypeError` that names the missing or invalid member.
 */
export function defineApp<App = Host>(definition: AppDefinition<App>): Application {
  const problem = problemOfApp(definition);
  if (problem !== undefined) throw new TypeError(`defineApp: ${problem}`);
  return { name: definition.name, caseKind: kindOfApp(definition, callerFile()) };
}
