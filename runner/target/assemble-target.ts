import type { CaseKind } from '../../cases/index.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { decidePlan } from '../settings/decide-plan.ts';
import type { RunOptions } from '../settings/options.ts';
import { SETTINGS, type Settings } from '../settings/settings.ts';
import { UsageError } from '../settings/usage-error.ts';
import { caseFor } from '../simulation/assemble.ts';
import type { Observer, SimulationInput } from '../simulation/simulation.ts';
import { OTHERS, type ServerVersion, TIDB_ONLY } from './demands.ts';
import { openWorld } from './open-world.ts';
import { withMemoryQuota } from './quota-source.ts';

/**
 * Options → a run on real servers. Throws a `UsageError` for anything that would make the run test
 * less than it says: also too few connections, and a fault that cannot be injected.
 */
export async function assembleTarget(
  options: RunOptions,
  observer: Observer,
  kind?: CaseKind,
  isUnattended = false,
): Promise<SimulationInput> {
  let workload = caseFor(options, kind);
  const { target = '', passwordFile, runTimeUs } = options;
  const plan = decidePlan(options);
  const world = await openWorld({
    target,
    passwordFile,
    plan,
    isUnattended,
    demand(version, room) {
      demandAbilities({ ...options.caseOverrides, ...options.memory }, version);
      const { concurrency } = options.caseOverrides;
      const wanted = Number(workload.settings.find(([name]) => name === 'concurrency')?.[1]);
      // Without an explicit --concurrency, the run uses as many clients as the server accepts.
      const isFixed = concurrency !== undefined && !isUnattended;
      if (wanted > room && (room < FEWEST || isFixed)) throw noRoom(room, wanted);
      const caseOverrides = {
        ...options.caseOverrides,
        ...(wanted > room && { concurrency: room }),
      };
      const tidbVersion = version.product === 'TiDB' ? version.name : '';
      workload = caseFor({ ...options, caseOverrides }, kind, tidbVersion);
    },
    say: (text) => observer.say(text),
    stopping: () => observer.stopping(),
  });
  const random = (label: string) => new Rng(options.seed, label);
  const place = { cluster: world, faults: world, version: world.version.name };
  const { memQuotaBytes } = options.memory;
  const source = memQuotaBytes ? withMemoryQuota(world.source, memQuotaBytes) : world.source;
  return { ...place, source, case: workload, plan, runTimeUs, random, observer };
}

/** A single client meets nobody. */
const FEWEST = 2;

function noRoom(room: number, wanted: number): UsageError {
  const advice = room >= FEWEST ? `add --concurrency=${room}, or ` : '';
  return new UsageError(
    `the server has ${room + OTHERS} connections left and the run needs ${wanted + OTHERS}: ` +
      `${advice}raise its max_connections`,
  );
}

/** Throws a `UsageError` if the options ask for more than the product can do. */
function demandAbilities(overrides: Settings, { product, name }: ServerVersion): void {
  const odd = TIDB_ONLY.find((setting) => (overrides[setting] ?? 'off') !== 'off');
  if (product === 'TiDB' || odd === undefined) return;
  throw new UsageError(`--${SETTINGS[odd].flag} needs TiDB, but the server is ${name}`);
}
