/**
 * An application under faults: `import { defineApp, explore } from 'wavetank/app'`.
 *
 * The application runs unmodified, with its own driver, pool and timers, as the workload of a run.
 *
 * ```
 *   workload/   clients ─▶ instances ─▶ checks        explore/   seeds, shrink, confirm, report
 *                             │
 *   modules/    its files, evaluated once for each simulated process
 *   node/       clocks, timers, randomness and sockets, as that process sees them
 *   runtime/    processes, and their event loop between two events of the simulation
 *   network/    virtual sockets ─▶ sql/ (MySQL protocol, faults) ─▶ the simulated cluster
 * ```
 *
 * Only the exports of this file are public.
 */
import type { Application } from '../cases/case-definition.ts';
import type { AppDefinition } from './definition.ts';
import { problemOfApp } from './validate-definition.ts';
import { kindOfApp } from './workload/app-case.ts';

export type { Application, CaseRandom } from '../cases/case-definition.ts';
export type { Breach } from '../checker/rule.ts';
export { DATABASE_URL } from './database-url.ts';
export type {
  AppDefinition,
  AppRequest,
  CheckResult,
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
export function defineApp<App>(definition: AppDefinition<App>): Application {
  const problem = problemOfApp(definition);
  if (problem !== undefined) throw new TypeError(`defineApp: ${problem}`);
  return { name: definition.name, caseKind: kindOfApp(definition) };
}
