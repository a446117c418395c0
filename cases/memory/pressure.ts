import { beginsWith, kindOf } from '../../base/sql-text/kind.ts';
import { hasResult } from '../../checker/contract/execution.ts';
import type { QuotaSource, SecondEvent } from '../../checker/contract/scenario.ts';
import { takesHint } from '../../checker/contract/scenario-sql.ts';
import type { Choices } from '../shared/choices.ts';
import type { ExecutedScenario, Pressure, ReferenceExecution } from './execute/scenario-runner.ts';

/** Hangs and leaks mostly need quotas far below the edge. */
const WHOLE_RANGE_ONE_IN = 2;
const AT_THE_EDGE_FIRST = 2;

/** From 1 % of the need to all of it, each doubling is equally likely. */
const DOUBLINGS = [10, 20, 40, 80, 160, 320, 500];

/** Of the need; a quota is up to a quarter higher. */
const FALLING_PERCENTS = [68, 32, 16];

/** TiDB raises a lower quota to this. */
const LEAST_QUOTA_BYTES = 128;

/** Planning and opening a statement take up to so many doublings of that. */
const FIRST_DOUBLINGS = 10;

/** A smaller quota is too far from a whole MiB, which most sources need. */
const LEAST_COARSE_BYTES = 2 ** 19;

const SET_OPERATOR = / (?:UNION|EXCEPT|INTERSECT) /;

/** Memory counts only if it outlives two garbage collections. */
const PROFILE_STALL_MS = 1500;

const STALL_MS = { least: 120, most: 400 };

/**
 * Chooses the quotas of one statement. Most follow the edge between completing and being cancelled,
 * where a statement spills most and still has a result: down after a result, up after an error.
 */
export class PressureSteps {
  private edgeBytes: number;
  private steps = 0;
  /** How long the statement takes near the edge, so that an event can fall into any phase. */
  private tookUs: number;
  /** Its latest execution that spilled and completed. */
  private spilled: ExecutedScenario | undefined = undefined;

  constructor(
    private readonly choices: Choices,
    private readonly reference: ReferenceExecution,
    private readonly isBasic: boolean,
    private readonly sources: readonly QuotaSource[],
  ) {
    this.edgeBytes = this.percentOf(reference.needBytes, 70, 95);
    this.tookUs = reference.observed.tookUs;
  }

  next(event: SecondEvent | undefined): Pressure {
    return this.varied(this.quotaFor(event));
  }

  /** A quota that stops the statement while it is planned or opened, or at its first rows. */
  atFirstAllocations(): Pressure {
    const { choices } = this;
    const least = LEAST_QUOTA_BYTES << choices.between(0, FIRST_DOUBLINGS - 1);
    return this.varied({ quotaBytes: choices.between(least, 2 * least) });
  }

  /** The statement holds all that it needs, tracked or not, until its reader goes on. */
  forProfile(): Pressure {
    const quotaBytes = this.percentOf(this.reference.needBytes, 130, 160);
    return { quotaBytes, event: 'slow reader', eventAt: PROFILE_STALL_MS };
  }

  /** A quota under which an operator spills most of its input, if it can. */
  forSpill(): Pressure {
    return this.varied({ quotaBytes: this.percentOf(this.reference.needBytes, 35, 80) });
  }

  /** Falling quotas. Under the later ones, a restored partition has to spill again. */
  falling(): Pressure[] {
    return FALLING_PERCENTS.map((least) => ({
      quotaBytes: LEAST_QUOTA_BYTES + this.percentOf(this.reference.needBytes, least, 1.25 * least),
    }));
  }

  /** KILL at any point of an execution that would complete, after a spill if it can. */
  forKill(): Pressure {
    const { quotaBytes } = (this.spilled ?? this.reference).record;
    return { ...this.quotaFor('KILL'), quotaBytes };
  }

  /**
   * The quota of the latest execution that spilled, with a temporary storage that is full at one of
   * its last writes or at any other. Undefined if none has spilled.
   */
  withoutEnoughStorage(): Pressure | undefined {
    const { choices, reference, spilled } = this;
    const { quotaBytes, diskBytes } = spilled?.record ?? {};
    if (quotaBytes === undefined || !diskBytes) return undefined;
    const most = choices.pick([1, Math.ceil(diskBytes / 20), diskBytes - 1]);
    const tmpStorageQuotaBytes = diskBytes - choices.between(1, most);
    const server = { ...reference.scenario.server, tmpStorageQuotaBytes };
    return this.varied({ quotaBytes, server });
  }

  /** Sometimes the quota has another source, or the session executes the statement again. */
  private varied(given: Pressure): Pressure {
    const { choices, isBasic } = this;
    const { scenario } = this.reference;
    const least = isBasic ? 0 : LEAST_QUOTA_BYTES;
    const pressure = { ...given, quotaBytes: Math.max(least, given.quotaBytes) };
    const sources = this.sources.filter((source) => this.canSet(source, pressure));
    // A later write would see the rows of an earlier one.
    const isRepeatable = kindOf(scenario.sql) === 'read' && given.event !== 'server limit';
    return {
      ...pressure,
      ...(sources.length > 0 && choices.oneIn(5) && { quotaSource: choices.pick(sources) }),
      ...(!isBasic && isRepeatable && choices.oneIn(8) && { executions: 3 }),
    };
  }

  private canSet(source: QuotaSource, { quotaBytes }: Pressure): boolean {
    const { sql, protocol } = this.reference.scenario;
    if (!takesHint(sql)) return false;
    // Releases that ignore SET_VAR may also ignore MEMORY_QUOTA in a set operation, as v6.5.0 does.
    const mayIgnoreHint = SET_OPERATOR.test(sql) && !this.sources.includes('SET_VAR');
    if (source === 'MEMORY_QUOTA' && mayIgnoreHint) return false;
    // Older plan caches drop SET_VAR, and REPLACE does not take it from its SELECT.
    if (source === 'SET_VAR') return protocol === undefined && !sql.startsWith('REPLACE');
    // Not every form of INSERT can have a binding, and the planner of point gets looks for none.
    if (source === 'binding') {
      const isBound =
        !beginsWith(sql, 'insert', 'replace') && !this.reference.plan.includes('Point_Get');
      return protocol === undefined && isBound;
    }
    return quotaBytes > LEAST_COARSE_BYTES;
  }

  private quotaFor(event: SecondEvent | undefined): Pressure {
    const { choices, reference } = this;
    if (event === 'forced spill' || event === 'forced cancellation') {
      // The phases during and after a spill exist only under a quota that causes one.
      const { record, observed } = choices.pick([reference, this.spilled ?? reference]);
      const eventAt = choices.between(1, observed.allocations ?? 1);
      return { quotaBytes: record.quotaBytes, event, eventAt };
    }
    if (event === 'slow reader') {
      return {
        quotaBytes: this.edgeBytes,
        event,
        eventAt: choices.between(STALL_MS.least, STALL_MS.most),
      };
    }
    if (event !== undefined) {
      return {
        quotaBytes: this.edgeBytes,
        event,
        eventAt: this.percentOf(this.tookUs / 1000, 1, 90),
      };
    }
    if (this.steps++ < AT_THE_EDGE_FIRST || !choices.oneIn(WHOLE_RANGE_ONE_IN))
      return { quotaBytes: this.edgeBytes };
    // The last allocation fails, or one of the last.
    if (!this.isBasic && choices.oneIn(3))
      return { quotaBytes: reference.needBytes - this.percentOf(reference.needBytes / 10, 0, 30) };
    const perMille = choices.pick(DOUBLINGS);
    return { quotaBytes: this.percentOf(reference.needBytes / 10, perMille, 2 * perMille) };
  }

  learn({ record, observed }: ExecutedScenario): void {
    const { quotaBytes, event } = record;
    if (event !== undefined) return;
    if (record.ending === 'spilled') this.spilled = { record, observed };
    if (hasResult(record) && quotaBytes <= this.edgeBytes) {
      this.tookUs = observed.tookUs;
      this.edgeBytes = this.percentOf(quotaBytes, 65, 90);
    } else if (quotaBytes === this.edgeBytes) this.edgeBytes = this.percentOf(quotaBytes, 108, 135);
  }

  private percentOf(whole: number, least: number, most: number): number {
    return Math.max(1, Math.ceil((whole * this.choices.between(least, most)) / 100));
  }
}
