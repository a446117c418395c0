import type { Truth } from '../../cluster/inspect/truth.ts';
import { CheckGuard, guardMethods } from '../../rules/guard.ts';
import { say } from '../../rules/message.ts';
import type { StatedViolation } from '../../rules/violation.ts';
import { type Check, type CheckCollector, defineCheck } from '../check.ts';
import { involved } from '../evidence-parts.ts';
import type { Op } from '../history.ts';

/**
 * Claims between two passes over the unsettled ones. The cluster keeps three times as many fates.
 */
const CLAIMS = 32_768;

/** The violation lists so many operations, because any of them may have damaged data. */
const LISTED = 16;

const NO_RESPONSE = 'its commit request got no response';

interface Outcomes {
  readonly outcomes: AcknowledgedOutcomes;
  /** All clients have finished, so a transaction that has left no trace is lost. */
  readonly atRest: boolean;
}

export const OUTCOME_CHECK: Check<Outcomes> = defineCheck(
  'truth.outcomes',
  (collector, { outcomes, atRest }) => outcomes.report(collector, atRest),
);

/** The same check while the run goes on. */
export const OUTCOME_CHECK_SO_FAR: Check<AcknowledgedOutcomes> = {
  ...OUTCOME_CHECK,
  run: (collector, outcomes) => outcomes.reportSoFar(collector),
};

/** The outcome that a client recorded for its transaction. */
interface Claim extends Pick<Op, 'index' | 'f' | 'outcome' | 'error'> {
  readonly startTs: number;
  readonly atUs: number;
  /** Whether an earlier pass has already examined it. */
  isOld: boolean;
}

/** A claim, and the fate that contradicts it. */
interface Misreport {
  readonly claim: Claim;
  readonly fate: string;
}

/**
 * Compares the outcomes that clients received with the actual fates of their transactions, which
 * only a simulation knows. This finds a wrong outcome even if the case never reads the rows that
 * would reveal it.
 */
export class AcknowledgedOutcomes {
  static {
    guardMethods(AcknowledgedOutcomes, ({ guard }, error) => guard.caught(error), ['add']);
  }

  private readonly guard = new CheckGuard();
  private claims: Claim[] = [];
  private added = 0;
  private compared = 0;
  private tookEffect = 0;
  private wrong: Misreport | undefined = undefined;
  private readonly misreported: number[] = [];

  constructor(private readonly truth: Truth) {}

  add({ index, f, outcome, error = '', startTs, completedAtUs: atUs }: Op): void {
    if (startTs === undefined) return;
    const claim = { index, f, outcome, error, startTs, atUs, isOld: false };
    if (outcome === 'fail' && this.truth.unanswered().has(startTs)) {
      this.blame(claim, `left undetermined: ${NO_RESPONSE}`);
      return;
    }
    if (!this.isSettled(claim)) this.claims.push(claim);
    if (++this.added % CLAIMS === 0) this.settle();
  }

  /** Like `report` while the run goes on: it settles no claim. */
  reportSoFar(collector: CheckCollector): number {
    collector.failure = this.guard.failure;
    if (this.tookEffect > 0) collector.note = `${this.tookEffect} committed without a response`;
    const { wrong } = this;
    for (const index of this.misreported) collector.affects(index);
    if (wrong !== undefined) collector.add(wrong.claim.atUs, () => this.describe(wrong));
    return this.compared;
  }

  /** Reports the first wrong outcome, and returns the number of transactions compared. */
  report(collector: CheckCollector, atRest: boolean): number {
    this.guard.run(() => {
      this.settle();
      if (atRest) this.blameLost();
    });
    return this.reportSoFar(collector);
  }

  private blameLost(): void {
    const undecided = this.truth.undecided();
    for (const claim of this.claims) {
      if (claim.outcome !== 'ok' || undecided.has(claim.startTs)) continue;
      const isUnanswered = this.truth.unanswered().has(claim.startTs);
      this.blame(claim, isUnanswered ? `lost: ${NO_RESPONSE}` : 'lost');
    }
  }

  private describe({ claim, fate }: Misreport): StatedViolation {
    const { index, f, outcome, error = '', startTs } = claim;
    const why = error.replace(/^\d+ /, '');
    const reported = outcome === 'ok' ? 'committed' : `failed${why && ` (${why})`}`;
    const others = this.misreported.length - 1;
    const more =
      others === 0 ? '' : `; ${others} more ${others === 1 ? 'was' : 'were'} misreported`;
    const commitTs = this.truth.commitTsOf(startTs);
    const transaction = involved(
      claim,
      `was reported as ${outcome === 'ok' ? 'committed' : 'failed'}`,
    );
    // Without any record, a false acknowledgement looks like a write that the stores lost.
    const isLost = fate === 'lost';
    return {
      message: say`${f} #${index} was reported as ${reported}, but its transaction was ${fate}${more}`,
      ops: [...new Set([index, ...this.misreported.slice(0, LISTED)])],
      evidence: {
        kind: isLost ? 'symptom' : 'cause',
        component: isLost ? 'unknown' : 'client',
        expected:
          outcome === 'ok' ? 'success only after a commit' : 'success, or an unknown outcome',
        observed: `reported as ${reported}; in the cluster it was ${fate}`,
        transactions: [{ ...transaction, ...(commitTs !== undefined && { commitTs }) }],
      },
    };
  }

  /** Drops settled claims, and old failures without a known fate: they left no trace. */
  private settle(): void {
    this.claims = this.claims.filter((claim) => {
      if (this.isSettled(claim) || (claim.isOld && claim.outcome !== 'ok')) return false;
      claim.isOld = true;
      return true;
    });
  }

  private isSettled(claim: Claim): boolean {
    const fate = this.truth.fateOf(claim.startTs);
    if (fate === undefined) return false;
    this.compared++;
    const { outcome } = claim;
    if (outcome === 'info' && fate === 'committed') this.tookEffect++;
    if (outcome === 'ok' && fate !== 'committed') this.blame(claim, fate);
    if (outcome === 'fail' && fate === 'committed') this.blame(claim, fate);
    return true;
  }

  private blame(claim: Claim, fate: string): void {
    this.misreported.push(claim.index);
    if (this.wrong === undefined || claim.atUs < this.wrong.claim.atUs)
      this.wrong = { claim, fate };
  }
}
