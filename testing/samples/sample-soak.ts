import type { BugName } from '../../cluster/shared/bugs.ts';
import { ResultsLog } from '../../runner/soak/folder/results-log.ts';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import { verdictOfOutcome } from '../../runner/soak/folder/soak-outcome.ts';
import type { SoakEnd, SoakEnding } from '../../runner/soak/summary/soak-end.ts';
import { composeSoakReport, type SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { SoakSummary } from '../../runner/soak/summary/soak-summary.ts';
import { SHORT_RUNS } from '../../runner/soak/swarm-run-time.ts';
import { upgradedSeed } from '../../runner/store/upgrade/soak-results.ts';

/** The result of one seed: valid, except for the fields in `differs`, which give its violations. */
export function sampleResult(seed: string, differs: Partial<SeedResult> = {}): SeedResult {
  const { outcome = 'valid' } = differs;
  return upgradedSeed<SeedResult>({
    seed,
    outcome,
    verdict: verdictOfOutcome(outcome),
    check: '',
    cause: 'all 14 checks passed',
    runDir: '',
    command: `npx wavetank run ledger --seed=${seed}`,
    hash: '83695f7a0957b3c5',
    compared: true,
    simulatedSeconds: 90,
    wallSeconds: 3,
    peakMemoryBytes: 1e8,
    nemeses: ['random_kill'],
    soakSeconds: 2 * Number(seed),
    ...differs,
  });
}

/** Twelve seeds: eight valid, three invalid with two distinct failures, and one hung worker. */
export const SAMPLE_RESULTS: readonly SeedResult[] = [
  ...['1', '2', '3', '4', '5', '6', '7'].map((seed) => sampleResult(seed)),
  sampleResult('8', { nemeses: [], wallSeconds: 9 }),
  failed('9', 'ledger.total-zero', 'summed to -298, not 0, at 0:00:09'),
  failed('10', 'ledger.acked-present', 'acc17 lost a posting'),
  failed('11', 'ledger.total-zero', 'summed to 12, not 0, at 0:01:10'),
  sampleResult('12', {
    outcome: 'hung',
    check: 'worker',
    cause: 'no result within 900 s of wall time',
    compared: false,
    simulatedSeconds: 0,
    wallSeconds: 0,
    runDir: 'runs/12',
  }),
];

function failed(seed: string, check: string, cause: string): SeedResult {
  return sampleResult(seed, {
    outcome: 'invalid',
    check,
    cause,
    runDir: `runs/${seed}/ledger/20261121T094631Z-${seed}`,
  });
}

/** The end of a soak that has these results. */
export function sampleEnd(results: Iterable<SeedResult>, ending: SoakEnding = 'complete'): SoakEnd {
  return { ending, summary: new SoakSummary(results), seedsWithoutResult: 0, wallSeconds: 60 };
}

/** The results in a log, in the order of their seeds. */
export function readResultsLog(path: string): SeedResult[] {
  return [...new ResultsLog(path)];
}

/** The report on some results. */
export function sampleSoakReport(
  results: readonly SeedResult[] = SAMPLE_RESULTS,
  differs: {
    readonly ending?: SoakReport['ending'];
    readonly seeds?: readonly string[];
    readonly bugs?: readonly BugName[];
    readonly maxUnknown?: number;
  } = {},
): SoakReport {
  const { ending = 'complete', seeds = results.map(({ seed }) => seed), bugs = [] } = differs;
  const done = new Set(results.map(({ seed }) => seed));
  const seedsWithoutResult = seeds.filter((seed) => !done.has(seed)).length;
  return composeSoakReport({
    folder: {
      path: 'store/soak/20261121T094631Z',
      record: {
        schema: 'wavetank.soak-record/1',
        startedAt: '2026-11-21T09:46:31.000Z',
        versions: { wavetank: '0.1.0', node: 'v20.20.2', trace: 1 },
        seeds: `1..${seeds.length}`,
        plan: {
          case: 'ledger',
          checkDeterminism: true,
          swarm: { pins: { bugs }, nemeses: ['random_kill'], runTime: SHORT_RUNS },
        },
      },
    },
    end: { ...sampleEnd(results, ending), seedsWithoutResult, wallSeconds: 754 },
    range: `1..${seeds.length}`,
    index: 'store/index.html',
    maxUnknown: differs.maxUnknown,
  });
}
