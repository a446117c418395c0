import type { CheckResult, VerdictKind } from '../../checker/checker.ts';
import { compose } from '../../checker/checker.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import type { RunOptions } from '../settings/options.ts';
import { assemble } from './assemble.ts';
import { loadDefinitions } from './load-definitions.ts';
import { drain } from './run.ts';
import { ruleIn } from './run-checks.ts';
import { simulateOnNode } from './simulate-on-node.ts';
import { type SimulationInput, UNWATCHED } from './simulation.ts';

/** Result of a run of which nothing is kept: it was made to see whether it fails. */
export interface TrialAnswer {
  readonly schema: 'wavetank.trial/1';
  readonly verdict: VerdictKind;
  /** Every check that did not hold, the one that decides first. */
  readonly failures: readonly Failure[];
  /** Operations of the load, of any outcome. */
  readonly operations: number;
  /** CPU time that it took. */
  readonly cpuSeconds?: number;
  /** Whether it was ended before its time: then it says nothing. */
  readonly interrupted: boolean;
}

export interface Failure {
  readonly check: string;
  /** The assertion that was violated, if the check is about those; else empty. */
  readonly rule: string;
  /** When the first bad thing happened, in virtual µs from the start of the safety phase. */
  readonly atUs?: number;
}

/** A run that is the same as another up to a moment, and then has chances of its own. */
export interface Branch {
  /** Virtual µs from the start of the safety phase. */
  readonly atUs: number;
  /** Tells apart several branches from one moment. */
  readonly salt: number;
}

/** Runs in memory and returns the failures. */
export async function trial(
  options: RunOptions,
  stopping: () => boolean,
  branch?: Branch,
): Promise<TrialAnswer> {
  let interrupted = false;
  const before = process.cpuUsage();
  const observer = {
    ...UNWATCHED,
    stopping() {
      interrupted ||= stopping();
      return interrupted;
    },
  };
  const loaded = await loadDefinitions(options);
  const assembled = assemble(loaded.options, observer, drain, loaded.kind);
  const input = branch === undefined ? assembled : branching(assembled, options.seed, branch);
  const { checks, tally, planStartUs } = await simulateOnNode(input);
  const { ok, fail, info } = tally.operations;
  const { user, system } = process.cpuUsage(before);
  return {
    schema: 'wavetank.trial/1',
    verdict: compose(checks).verdict,
    failures: failuresIn(checks, planStartUs),
    operations: ok + fail + info,
    cpuSeconds: (user + system) / 1e6,
    interrupted,
  };
}

/** Draws the clients' actions and the messages' latencies anew from that moment on. */
function branching(
  input: ReturnType<typeof assemble>,
  seed: string,
  { atUs, salt }: Branch,
): SimulationInput {
  const { cluster } = input;
  const streams: Rng[] = [];
  return {
    ...input,
    random(label) {
      const stream = new Rng(seed, label);
      streams.push(stream);
      return stream;
    },
    safetyBegins: (startUs) =>
      cluster.at(startUs + atUs, () => {
        cluster.freshChances(salt);
        for (const stream of streams) stream.turn(salt);
      }),
  };
}

function failuresIn(checks: readonly CheckResult[], startUs: number): Failure[] {
  const { check: deciding } = compose(checks);
  return checks
    .filter(({ verdict }) => verdict === 'invalid')
    .sort((a, b) => Number(b.name === deciding) - Number(a.name === deciding))
    .map(({ name, cause, atUs }) => ({
      check: name,
      rule: ruleIn(name, cause),
      ...(atUs === undefined ? {} : { atUs: atUs - startUs }),
    }));
}
