import { performance } from 'node:perf_hooks';
import { SECOND_US } from '../../base/time-units.ts';
import { ledgerOptions } from '../../cases/index.ts';
import type { Case } from '../../cases/shared/case.ts';
import { SimWorld, sleep, type Wait } from '../../cluster/sim/index.ts';
import { ISSUE_RUN } from '../../commands/reproduce/issue-32624.ts';
import { builtFile } from '../../package-root.ts';
import { type Observer, type RunState, UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhases } from '../../runner/phases/run-phases.ts';
import { drain } from '../../runner/run/drain.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import {
  lateTransfers,
  loadCost,
  loadedAgainstGrown,
  startCost,
  startSeeds,
} from './aged-ledger.ts';
import { analytic } from './analytic.ts';
import { applicationMemory, applicationSeeds } from './application.ts';
import { defectsSeenByClients } from './client-defects.ts';
import { comparisonPower } from './comparison-power.ts';
import { defectIdentity } from './defect-identity.ts';
import type { Figures } from './figures.ts';
import { fittedRun } from './fitted-run.ts';
import { largeDump } from './large-dump.ts';
import { largeSoak } from './large-soak.ts';
import { tryLaws } from './laws/index.ts';
import { localRun } from './local-run.ts';
import { longRun, TIPOCKET_ONLY } from './long-run.ts';
import { manyScenarios } from './many-scenarios.ts';
import { startSizes, upgradeCost } from './production-sizes.ts';
import { defectsInDefaultLedger } from './seeded-defects.ts';
import { shrinkingCost } from './shrinking.ts';
import { checkingCost } from './timestamp-cost.ts';

/** Unpaced transfers without faults. */
const POSTINGS: Settings = { runTimeUs: 3 * SECOND_US, preset: 'hot', nemeses: [] };
const SPREAD: Settings = { ...POSTINGS, accounts: 100_000 };

/** Measurements by name. Each runs in a fresh process. */
export const SCENARIOS = {
  'bare-loop': bareLoop,
  'ledger-unpaced': () => ledger({ ...SPREAD, runTimeUs: 8 * SECOND_US }),
  'ledger-six': () =>
    ledger({
      runTimeUs: 20 * SECOND_US,
      preset: 'hot',
      accounts: 100_000,
      tikv: 4,
      nemeses: ISSUE_RUN.nemeses,
      nemesisMode: 'overlap',
    }),
  // The same workload with varying numbers of clients, rows, regions and stores.
  'clients-10': () => ledger({ ...SPREAD, concurrency: 10 }),
  'clients-100': () => ledger({ ...SPREAD, concurrency: 100 }),
  'clients-1000': () => ledger({ ...SPREAD, concurrency: 1000 }),
  'rows-10k': () => ledger({ ...POSTINGS, accounts: 10_000 }),
  'rows-100k': () => ledger(SPREAD),
  'rows-1m': () => ledger({ ...POSTINGS, accounts: 1_000_000 }),
  'regions-10': () => ledger(SPREAD, 10),
  'regions-100': () => ledger(SPREAD, 100),
  'regions-1000': () => ledger(SPREAD, 1000),
  'stores-3': () => ledger({ ...SPREAD, tikv: 3 }, 100),
  'stores-12': () => ledger({ ...SPREAD, tikv: 12 }, 100),
  'ledger-hot': () => ledger({ ...POSTINGS, runTimeUs: 60 * SECOND_US, nemeses: ['random_kill'] }),
  // The wallet example with mysql2, under the default faults of an application.
  'app-seeds': applicationSeeds,
  'app-memory': applicationMemory,
  // The verification query compared with other databases; see `analytic.ts`.
  'verify-1m': () => analytic(1_000_000),
  'verify-11m': () => analytic(10_900_000),
  'ledger-default': () => ledger({ runTimeUs: 3600 * SECOND_US }),
  // Whole runs, to show that their cost grows no faster than their length.
  'long-3h': () => longRun(3),
  'long-30h': () => longRun(30),
  'long-3h-tipocket': () => longRun(3, TIPOCKET_ONLY),
  'long-30h-tipocket': () => longRun(30, TIPOCKET_ONLY),
  'long-100h': () => longRun(100),
  'long-scenarios': () => manyScenarios(builtFile('cli.js')),
  'script-dump': () => largeDump(builtFile('cli.js')),
  'long-start': () => startCost(builtFile('cli.js')),
  'long-start-seeds': startSeeds,
  'long-start-sizes': () => startSizes(builtFile('cli.js')),
  'long-upgrade': () => upgradeCost(builtFile('cli.js')),
  'long-aged-3h': loadedAgainstGrown,
  'long-aged-30h': lateTransfers,
  'long-load-30h': () => loadCost(30),
  'long-load-300h': () => loadCost(300),
  'long-fitted': () => fittedRun(builtFile('cli.js'), '7401'),
  'long-local': () => localRun(builtFile('cli.js')),
  'long-timestamps': checkingCost,
  'long-client-defects': defectsSeenByClients,
  'long-defects': defectsInDefaultLedger,
  'long-comparisons': comparisonPower,
  'long-shrinking': () => shrinkingCost(builtFile('cli.js')),
  'long-soak': () => largeSoak(builtFile('cli.js')),
  'long-laws': () => tryLaws(builtFile('cli.js')),
  'long-identity': () => defectIdentity(builtFile('cli.js')),
} as const;

export type ScenarioName = keyof typeof SCENARIOS;

/** 200 tasks that only sleep: the minimum cost of an event. */
async function bareLoop(): Promise<Figures> {
  const world = new SimWorld('1', { minUs: 100, tailUs: 50 });
  const process = world.start(0, 'loop');
  function* body(us: number): Wait<void> {
    for (;;) yield* sleep(process, us);
  }
  for (let i = 0; i < 200; i++) process.spawn(body(50 + i));
  const startMs = performance.now();
  world.scheduler.runUntil(3 * SECOND_US);
  const seconds = (performance.now() - startMs) / 1000;
  return { 'events per second': world.scheduler.trace.events / seconds };
}

/**
 * A ledger run without files; only its safety phase is timed.
 *
 * @param regions number of regions to split the table into
 */
async function ledger(settings: Settings, regions?: number): Promise<Figures> {
  const clock = new PhaseClock();
  const options = resolveOptions('ledger', settings, () => '1');
  const input = assemble(options, clock.observer, drain);
  if (regions !== undefined) {
    const { accounts } = ledgerOptions(options);
    const boundaries = Array.from(
      { length: regions - 1 },
      (_, i) => ((i + 1) * accounts) / regions,
    );
    splitAfterSetup(input.case, boundaries);
  }
  const result = await runPhases(input);
  if (result.checks.some(({ verdict }) => verdict === 'invalid')) {
    throw new Error('a benchmark run must be valid');
  }
  const { seconds, first, last } = clock.safety();
  const transfers = last.transfers - first.transfers;
  return {
    'transfers per second': transfers / seconds,
    'events per second': (last.events - first.events) / seconds,
    'events per transfer': (last.events - first.events) / transfers,
    'simulated / wall': (last.nowUs - first.nowUs) / SECOND_US / seconds,
    'peak memory, MiB': process.resourceUsage().maxRSS / 1024,
  };
}

/** Makes a case split the ledger's table at these accounts after loading it. */
function splitAfterSetup(ledgerCase: Case, accounts: readonly number[]): void {
  const setup = ledgerCase.setup.bind(ledgerCase);
  ledgerCase.setup = async (ctx) => {
    await setup(ctx);
    const session = await ctx.source.connect(0);
    const boundaries = accounts.map((account) => `('acc${account}', 0)`).join(', ');
    await session.execute(`SPLIT TABLE ledger_accounts BY ${boundaries}`);
    session.close();
  };
}

interface Sample {
  readonly wallMs: number;
  readonly nowUs: number;
  readonly events: number;
  readonly transfers: number;
}

/** Records when the safety phase began and ended. */
class PhaseClock {
  readonly observer: Observer;
  private first: Sample | undefined = undefined;
  private last: Sample | undefined = undefined;

  constructor() {
    let transfers = 0;
    this.observer = {
      ...UNWATCHED,
      operation: (op) => {
        if (op.f === 'transfer' && op.outcome === 'ok') transfers++;
      },
      step: (state) => this.note(state, transfers),
    };
  }

  /** Wall seconds of the phase, and the counts at its beginning and end. */
  safety(): { seconds: number; first: Sample; last: Sample } {
    const { first, last } = this;
    if (first === undefined || last === undefined) throw new Error('the run had no safety phase');
    return { seconds: (last.wallMs - first.wallMs) / 1000, first, last };
  }

  private note({ phase, nowUs, events }: RunState, transfers: number): void {
    if (phase !== 'safety') return;
    const sample = { wallMs: performance.now(), nowUs, events, transfers };
    this.first ??= sample;
    this.last = sample;
  }
}
