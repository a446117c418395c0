/** Runs seeds of a plain soak with one mutant on. It is compiled with the commit under test. */
import { createHash } from 'node:crypto';
import { compose, type VerdictKind } from '../../checker/checker.ts';
import { messageOf } from '../../checker/errors/error-message.ts';
import { type Observer, UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhasesOnNode } from '../../runner/phases/run-phases-on-node.ts';
import { drain } from '../../runner/run/drain.ts';
import { failuresIn } from '../../runner/run/failed-check.ts';
import { loadDefinitions } from '../../runner/run/load-definitions.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import { optionsOfPlainSeed } from '../../runner/soak/plain-soak.ts';
import { SWITCHES } from './switches.ts';

export interface SeedTask {
  readonly seed: number;
  /** The number of mutants in the program. */
  readonly count: number;
  /** Absent: the unchanged code. */
  readonly mutant?: number;
}

export interface MutantSeedRun {
  /** `crashed`: the simulation threw, which fails a soak too. */
  readonly verdict: VerdictKind | 'crashed';
  /** The check or invariant that failed, or the error. */
  readonly cause: string;
  /** A hash of the trace, the history, the logs and the memory record. */
  readonly behaviour: string;
  readonly cpuSeconds: number;
  readonly infections: readonly number[];
}

function withoutBigints(_: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value;
}

async function simulateSeed(
  seed: number,
): Promise<Omit<MutantSeedRun, 'cpuSeconds' | 'infections'>> {
  const behaviour = createHash('md5');
  const note = (value: unknown): void =>
    void behaviour.update(JSON.stringify(value, withoutBigints));
  const observer: Observer = { ...UNWATCHED, operation: note, log: note };
  const { options, kind } = await loadDefinitions(optionsOfPlainSeed(seed));
  const result = await runPhasesOnNode(assemble(options, observer, drain, kind));
  note([result.hash, result.memory]);
  const [failure] = failuresIn(result.checks, 0);
  return {
    verdict: result.crashed ? 'crashed' : compose(result.checks).verdict,
    cause: failure === undefined ? '' : failure.rule || failure.check,
    behaviour: behaviour.digest('hex'),
  };
}

async function perform({ seed, count, mutant }: SeedTask): Promise<MutantSeedRun> {
  SWITCHES.reset(count, mutant);
  const before = process.cpuUsage();
  const run = await simulateSeed(seed).catch(
    (error: unknown) => ({ verdict: 'crashed', cause: messageOf(error), behaviour: '' }) as const,
  );
  const { user, system } = process.cpuUsage(before);
  return { ...run, cpuSeconds: (user + system) / 1e6, infections: SWITCHES.infections() };
}

process.on('message', async (task: SeedTask) => process.send?.(await perform(task)));
