/**
 * The two laws of a request: a healthy simulation is never invalid, and whatever was named acts, is
 * refused, or makes the result unknown.
 */

import { cached } from '../../base/cached.ts';
import { cancelsWithoutPanic } from '../../base/releases.ts';
import type { CheckResult } from '../../checker/checker.ts';
import { UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhasesOnNode } from '../../runner/phases/run-phases-on-node.ts';
import { judgeRun } from '../../runner/report/judge-run.ts';
import { drain } from '../../runner/run/drain.ts';
import { loadDefinitions } from '../../runner/run/load-definitions.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import {
  askForRun,
  askForSoak,
  type Granted,
  isInForce,
  type Named,
  orRefused,
  type Request,
  suitsSoak,
} from './request.ts';
import { MAY_STAY_DORMANT, type PairedSetting, VALUES } from './values.ts';

/** At its default pace, a search is cheap enough for a run with a long fault. */
function shortRunOf({ case: caseName, named }: Request): object {
  const isFaster = named.some(({ name }) => name === 'preset' || name === 'transfersPerSecond');
  return { seed: '1', runTime: caseName === 'memory' && !isFaster ? '4m' : '5s' };
}

/** The named settings that do not reach the runs of `run` or of `soak`. Nothing is simulated. */
export async function lostSettings(request: Request): Promise<string[]> {
  const lostIn = async (command: string, ask: () => Promise<Granted>): Promise<string[]> => {
    const granted = await orRefused(ask);
    if (granted === 'refused') return [];
    return request.named
      .filter((named) => !isInForce(granted, named) && !isReplaced(named, request))
      .map(({ name }) => `${name} is lost in ${command}`);
  };
  return [
    ...(await lostIn('a run', () => askForRun(request, shortRunOf(request)))),
    ...(suitsSoak(request) ? await lostIn('a soak', () => askForSoak(request, {})) : []),
  ];
}

/** Of a nemesis and its exclusion, the one in the stronger place counts. */
function isReplaced(named: Named, { named: [weaker, stronger] }: Request): boolean {
  const names = [weaker?.name, stronger?.name].sort().join();
  const isWeaker = named === weaker && named.place !== stronger?.place;
  return isWeaker && names === 'excludedNemeses,nemeses';
}

interface Simulated {
  readonly hash: string;
  readonly verdict: CheckResult['verdict'];
  readonly falseAlarms: readonly string[];
}

export interface Examined {
  readonly ending: Simulated['verdict'] | 'refused';
  readonly broken: readonly string[];
}

/** Simulates a request. A setting has acted if the run has another trace without it. */
export async function examine(request: Request): Promise<Examined> {
  const run = await simulated(request, shortRunOf(request));
  if (run === 'refused') return { ending: run, broken: [] };
  const broken = [...run.falseAlarms];
  for (const named of run.verdict === 'valid' ? request.named : []) {
    const isExcused =
      MAY_STAY_DORMANT.has(named.name) || isReplaced(named, request) || isMoot(named, request);
    if (!isExcused && !(await hasActed(named, request, run.hash)))
      broken.push(`${named.name} has not acted`);
  }
  return { ending: run.verdict, broken };
}

/** A transaction of one operation has no read before a write, so both ways to lock one hold. */
function isMoot({ name }: Named, { named }: Request): boolean {
  return (
    name === 'readLock' && named.some((one) => one.name === 'maxTxnLength' && one.value === '1')
  );
}

async function hasActed(named: Named, request: Request, hash: string): Promise<boolean> {
  const flags = shortRunOf(request);
  const granted = await askForRun(request, flags);
  if (named.place === 'top' && granted.leftOut.length > 0) return true;
  const others = request.named.filter((other) => other !== named);
  // The value may be the default, and then another value must make a difference.
  const values = VALUES[named.name as PairedSetting].filter((value) => value !== named.value);
  for (const variant of [[], ...values.map((value) => [{ ...named, value }])]) {
    const run = await simulated({ ...request, named: [...others, ...variant] }, flags);
    if (run === 'refused' || run.hash !== hash || run.verdict !== 'valid') return true;
  }
  return false;
}

/** The same options give the same run, in whichever place they were written. */
const runs = new Map<string, Promise<Simulated>>();

function simulated(request: Request, flags: object): Promise<Simulated | 'refused'> {
  return orRefused(async () => {
    const granted = await askForRun(request, flags);
    const { scenario: _, leftOut: __, ...options } = granted.runs[0] as RunOptions;
    return cached(runs, JSON.stringify(options), () => simulate(options));
  });
}

async function simulate(requested: RunOptions): Promise<Simulated> {
  const { options, kind } = await loadDefinitions(requested);
  const result = await runPhasesOnNode(assemble(options, UNWATCHED, drain, kind));
  const { verdict, checks } = judgeRun(result, options);
  const falseAlarms = checks
    .filter((check) => check.verdict === 'invalid' && !isAskedFor(check, options))
    .map(({ name, cause }) => `${name} is invalid: ${cause}`);
  return { hash: result.hash, verdict, falseAlarms };
}

/** Whether the settings themselves ask for this failure. */
function isAskedFor({ name, cause }: CheckResult, options: RunOptions): boolean {
  const { bugs, profile, memory, caseOverrides } = options;
  if (bugs.length > 0) return cause.startsWith('tso.window');
  if (name === 'quota.no-panic')
    return !cancelsWithoutPanic(profile) && memory.knownPanic !== 'expect';
  // Without locking reads, a pessimistic transaction may lose an update.
  const isUnlocked = caseOverrides.readLock === 'none' && caseOverrides.txnMode !== 'optimistic';
  return isUnlocked && /\.(balances|isolation)$/.test(name);
}
