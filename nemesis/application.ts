/**
 * Nemeses for applications. An application sees only its own connections, and a pool soon leaves a
 * single bad node, so these faults are short and mostly hit all connections at once.
 */

import { SECOND_US } from '../base/time-units.ts';
import { nodesOfKind, oneOf, someOf } from './faults/targets.ts';
import type { Nemesis, NemesisEntry, Occasion, Round } from './nemesis.ts';
import {
  between,
  type FaultSpec,
  faultBetween,
  MS_US,
  roundOf,
  secondsUs,
  untilTheLast,
} from './plan/round.ts';

/** Longer than TiDB's backoff budgets, so that statements end in errors 9001 and 9005. */
const OUTAGE_SECONDS = 45;
/** Time until a supervisor restarts a killed instance. */
const RESTART_US = SECOND_US;

function flakySql(occasion: Occasion): Round {
  const { random, topology } = occasion;
  const target = oneOf(random, nodesOfKind(topology, 'tidb')).name;
  const cuts = onEveryInstance(occasion, 'cut', between(random, 2, 16));
  const specs = oneOf(random, [
    cuts,
    cuts,
    cuts,
    [{ fault: 'kill', target }],
    [{ fault: 'clog', target }],
    [delayOf(target, between(random, 5, 301))],
  ]);
  return withPause(occasion, roundOf(occasion, specs, between(random, 100, 8001) * MS_US));
}

function sqlErrors(occasion: Occasion): Round {
  const { random } = occasion;
  const fault = oneOf(random, ['deadlock', 'quota_cancel']);
  const specs = onEveryInstance(occasion, fault, between(random, 10, 41));
  return withPause(occasion, roundOf(occasion, specs, secondsUs(random, 1, 6)));
}

function blackHole(occasion: Occasion): Round {
  const specs = [{ fault: 'black_hole', target: oneInstance(occasion) }];
  return withPause(occasion, roundOf(occasion, specs, secondsUs(occasion.random, 5, 36)));
}

function outage(occasion: Occasion): Round {
  const { random, topology } = occasion;
  const nodes = nodesOfKind(topology, oneOf(random, ['tikv', 'pd'] as const));
  const majority = someOf(random, nodes, Math.floor(nodes.length / 2) + 1);
  const specs = majority.map(({ name }) => ({ fault: 'kill', target: name }));
  return withPause(occasion, roundOf(occasion, specs, OUTAGE_SECONDS * SECOND_US));
}

/** A request takes milliseconds, so the kill would miss it unless SQL is slow at the time. */
function killApp(occasion: Occasion): Round {
  const { random, topology, startUs } = occasion;
  const latencyMs = between(random, 20, 201);
  const killUs = startUs + between(random, 1000, 3001) * MS_US;
  const delays = nodesOfKind(topology, 'tidb').map(({ name }) =>
    faultBetween(delayOf(name, latencyMs), startUs, killUs),
  );
  return withPause(occasion, untilTheLast([...delays, killAt(occasion, killUs)]));
}

/** The instance starts while it cannot connect, or while it loses every statement. */
function startWithoutSql(occasion: Occasion): Round {
  const { random, topology, startUs } = occasion;
  const kill = killAt(occasion, startUs);
  const specs = oneOf<FaultSpec[]>(random, [
    nodesOfKind(topology, 'tidb').map(({ name }) => ({ fault: 'kill', target: name })),
    [{ fault: 'cut', target: kill.target, parameters: { percent: 100 } }],
  ]);
  const untilUs = kill.untilUs + between(random, 100, 901) * MS_US;
  const faults = specs.map((spec) => faultBetween(spec, startUs, untilUs));
  return withPause(occasion, untilTheLast([kill, ...faults]));
}

function anyKill(occasion: Occasion): Round {
  return oneOf(occasion.random, [killApp, startWithoutSql])(occasion);
}

/** Short faults are listed several times. An outage is left out if the run would end during it. */
function appFaults(occasion: Occasion): Round {
  const { random, startUs, endUs = Number.POSITIVE_INFINITY } = occasion;
  const short = [flakySql, flakySql, flakySql, flakySql, sqlErrors, sqlErrors, anyKill];
  const fitsOutage = startUs + OUTAGE_SECONDS * SECOND_US <= endUs;
  const long = fitsOutage ? [blackHole, outage] : [blackHole];
  return oneOf(random, [...short, ...short, ...long])(occasion);
}

const ENTRIES = {
  app_faults: {
    summary: 'the default for an application: the following five nemeses in random order',
    generate: appFaults,
  },
  flaky_sql: {
    summary:
      'lose requests and responses on all SQL connections, or kill, clog or slow a TiDB node, for up to 8 s',
    generate: flakySql,
  },
  sql_errors: {
    summary: 'fail statements in transactions with a deadlock or a quota error, for 1 to 5 s',
    generate: sqlErrors,
  },
  black_hole: {
    summary: 'silence the SQL connections of one instance for 5 to 35 s, without closing them',
    generate: blackHole,
  },
  outage: {
    summary: `kill a majority of the stores or of PD for ${OUTAGE_SECONDS} s`,
    generate: outage,
  },
  kill_app: {
    summary:
      'kill one instance for 1 s: while all SQL is slow, or so that it starts without a database',
    generate: anyKill,
  },
} satisfies Record<string, NemesisEntry>;

export const APPLICATION_NEMESES: readonly Nemesis[] = Object.entries(ENTRIES).map(
  ([name, entry]) => ({ name, origin: 'wavetank', ...entry }),
);

export const PERIODIC_KILLS = 'kill_every';

/** The kills that an application requests with `killEveryMs`. */
export function periodicKills(meanUs: number): Nemesis {
  return {
    name: PERIODIC_KILLS,
    origin: 'wavetank',
    summary: 'kill an instance of the application at random intervals',
    generate(occasion) {
      const afterUs = occasion.random.nextInt(Math.ceil((2 * meanUs) / MS_US)) * MS_US;
      return untilTheLast([killAt(occasion, occasion.startUs + afterUs)]);
    },
  };
}

function killAt(occasion: Occasion, atUs: number) {
  return faultBetween({ fault: 'kill', target: oneInstance(occasion) }, atUs, atUs + RESTART_US);
}

function oneInstance({ random, topology: { instances = [] } }: Occasion): string {
  return oneOf(random, instances);
}

function onEveryInstance({ topology }: Occasion, fault: string, percent: number): FaultSpec[] {
  return (topology.instances ?? []).map((target) => ({ fault, target, parameters: { percent } }));
}

function delayOf(target: string, latencyMs: number): FaultSpec {
  const parameters = { latencyUs: latencyMs * MS_US, jitterUs: 5 * MS_US, correlation: 0 };
  return { fault: 'delay', target, parameters };
}

/** Some bugs show only when a connection is reused after the fault. */
function withPause({ random }: Occasion, round: Round): Round {
  return { ...round, untilUs: round.untilUs + between(random, 100, 2001) * MS_US };
}
