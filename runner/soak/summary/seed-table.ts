import { cached } from '../../../base/cached.ts';
import { NameCounts } from '../../../checker/counters.ts';
import { figureOf } from '../../../checker/figures/state.ts';
import { harmsOfRun } from '../../../reports/failures/of-run.ts';
import { countersOf } from '../../../reports/model/result-counters.ts';
import { OUTCOMES, type SoakOutcome } from '../../../reports/model/soak-outcome.ts';
import { shortened } from '../../../reports/terminal/terminal.ts';
import { describeHarm } from '../../../rules/harm-words.ts';
import { compareSeeds, type SeedResult } from '../folder/seed-result.ts';

/** About a megabyte of the page. */
const SEEDS_LISTED = 5000;

/** The totals of the seeds of one case. */
export interface CaseTotals {
  readonly outcomes: NameCounts;
  faults: number;
}

/** What the page of a soak says about a seed. */
export interface ListedSeed
  extends Pick<SeedResult, 'seed' | 'scenario' | 'verdict' | 'outcome' | 'nemeses' | 'runDir'> {
  /** Undefined if the run did not finish. */
  readonly case: string | undefined;
  readonly target: string;
  /** Empty for a valid seed. */
  readonly cause: string;
  /** `lost data (ledger.acked-present)` for each harm; absent without one. */
  readonly harms?: string;
}

/** The seeds of a soak for its page: added up by case, and the worst ones singly. */
export class SeedTable {
  /** The seeds whose runs did not finish have no case. */
  readonly cases = new Map<string | undefined, CaseTotals>();
  private readonly byOutcome = new Map<SoakOutcome, ListedSeed[]>();

  add(result: SeedResult): void {
    const { seed, verdict, outcome, target = '', nemeses, runDir, reach, check } = result;
    const totals = cached(this.cases, reach?.case, noTotals);
    totals.outcomes.add(outcome);
    totals.faults += figureOf('faults', countersOf({ counters: result.counters ?? {} }));
    const listed = cached(this.byOutcome, outcome, () => []);
    if (listed.length >= SEEDS_LISTED) return;
    const cause = outcome === 'valid' ? '' : shortened(`${check}: ${result.cause}`);
    const harms = harmsOfRun(result.violations ?? [])
      .map((one) => `${describeHarm(one)} (${one.rules.join(', ')})`)
      .join(', ');
    const row = { seed, verdict, outcome, case: reach?.case, target, nemeses, cause, runDir };
    const { scenario } = result;
    listed.push({ ...row, ...(harms !== '' && { harms }), ...(scenario && { scenario }) });
  }

  /** The worst outcome first. */
  listed(): ListedSeed[] {
    return OUTCOMES.toReversed()
      .flatMap(
        (outcome) =>
          this.byOutcome.get(outcome)?.toSorted((a, b) => compareSeeds(a.seed, b.seed)) ?? [],
      )
      .slice(0, SEEDS_LISTED);
  }
}

function noTotals(): CaseTotals {
  return { outcomes: new NameCounts(), faults: 0 };
}
