import { cached } from '../../../base/cached.ts';
import type { CaseContext } from '../../../cases/shared/case.ts';
import {
  type ApplicationCheck,
  EXAMINED,
  type ExaminedRecord,
  VERDICT,
  type VerdictRecord,
} from '../../../checker/application/records.ts';
import type { Op } from '../../../checker/history.ts';
import type { SimulatedCluster } from '../../../cluster/surface.ts';
import type { SequenceEvent } from '../../../reports/model/sequence.ts';
import { CheckGuard } from '../../../rules/guard.ts';
import { variantOfText } from '../../../rules/identity.ts';
import { render } from '../../../rules/render.ts';
import { addToTrace } from '../add-to-trace.ts';
import type { CompletedRequest } from '../definition.ts';
import { unscoped } from '../node/scope.ts';
import type { MachineObserver } from '../runtime/machine.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import { differenceNote } from '../sql/differences.ts';
import { refusalOf } from '../sql/refusal.ts';
import { type Activity, type AppStatement, kindOf } from '../sql/statement.ts';
import { type AppViolation, eventsOf, withEvidence } from './app-violation.ts';
import { nestedBegin } from './connection-violations.ts';

/** Collects the requests, statements and violations of a run, and records them in its history. */
export class Observations implements MachineObserver {
  readonly history: CompletedRequest[] = [];
  readonly statements: AppStatement[] = [];
  /** The outcome and the value of each request, as the trace has them. */
  readonly results: {
    readonly atUs: number;
    readonly activity: Activity;
    readonly text: string;
  }[] = [];
  /** The requests, by their index in the history. */
  readonly activities = new Map<number, Activity>();
  /** Attempts to connect that no node has accepted. */
  readonly failedConnects: AppStatement[] = [];
  /** Addresses and programs that the application has asked for in vain, with source lines. */
  readonly refusals = new Set<string>();
  /** Why a check is unknown. */
  readonly inconclusiveReasons = new Map<ApplicationCheck, string>();
  transactions = 0;
  /** The first statement that the simulator refused, as a sentence. */
  refusal: string | undefined = undefined;
  /** Set when the leak probe starts to disturb the application, whose reactions do not count. */
  isProbing = false;
  /** Set by `setup`. */
  ctx: CaseContext | undefined = undefined;
  private readonly violations = new Map<ApplicationCheck, AppViolation[]>();
  private readonly guards = new Map<ApplicationCheck, CheckGuard>();
  private recorded = 0;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly skipped: readonly ApplicationCheck[],
  ) {}

  statement(statement: AppStatement, begin: AppStatement | undefined): void {
    this.statements.push(statement);
    if (kindOf(statement.sql) !== 'begin') return;
    this.transactions++;
    // Without autocommit, a read also opens a transaction, which a BEGIN ends without harm.
    const isNested = begin && (kindOf(begin.sql) === 'begin' || statement.startTs !== undefined);
    if (!isNested || !statement.inTransaction || this.isProbing) return;
    this.guardOf('no-nested-begin').run(() =>
      this.violated('no-nested-begin', nestedBegin(statement, begin)),
    );
  }

  /** `conclude` records its failure. */
  guardOf(check: ApplicationCheck): CheckGuard {
    return cached(this.guards, check, () => new CheckGuard());
  }

  failed(sql: string, error: unknown): void {
    this.refusal ??= refusalOf(error, sql);
    if (this.refusal !== undefined) this.inconclusive('sql', this.refusal);
  }

  unrepeatable(cause: string): void {
    this.inconclusive('repeatable', `the run may not repeat: ${cause}`);
  }

  refused(what: string): void {
    this.refusals.add(what);
  }

  notConnected(attempt: AppStatement): void {
    this.failedConnects.push(attempt);
  }

  /** Takes over what an earlier simulation has left open, such as that of the migration. */
  adopt({
    refusals,
    inconclusiveReasons,
  }: Pick<Observations, 'refusals' | 'inconclusiveReasons'>): void {
    for (const what of refusals) this.refused(what);
    for (const [check, reason] of inconclusiveReasons) this.inconclusive(check, reason);
  }

  /** The statements of the latest process of an instance, with its failed attempts to connect. */
  statementsOf({ name, identity }: SimulatedProcess): AppStatement[] {
    return [...this.statements, ...this.failedConnects]
      .filter(({ instance, atUs }) => instance === name && atUs >= identity.startedUs)
      .sort((a, b) => a.atUs - b.atUs);
  }

  completed(op: Omit<CompletedRequest, 'index' | 'completedAtUs'>, activity: Activity): void {
    const { request: _, ...plain } = op;
    const value = inJson(op.value);
    const index = this.record({ ...plain, value });
    const text = `${op.outcome} ${JSON.stringify(value)}`;
    addToTrace(this.cluster, `${op.f} ${text}`);
    this.results.push({ atUs: this.cluster.nowUs(), activity, text });
    this.history.push({ ...op, index, completedAtUs: this.cluster.nowUs() });
    this.activities.set(index, Object.assign(activity, { name: `${op.f} #${index}`, op: index }));
  }

  /** Only the first violation of a variant is kept, because later ones tend to follow from it. */
  violated(check: ApplicationCheck, violation: AppViolation): void {
    if (this.inconclusiveReasons.has(check) || this.skipped.includes(check)) return;
    const earlier = this.violations.get(check) ?? [];
    const variantOf = ({ variant = '' }: AppViolation): string => variantOfText(variant);
    if (earlier.map(variantOf).includes(variantOf(violation))) return;
    this.violations.set(check, [...earlier, violation]);
    const { atUs, activities } = violation;
    const involved = activities.map(({ statements }) => statements);
    const note = differenceNote(this.cluster.database, { all: this.statements, involved });
    const stated = withEvidence(violation, this.cluster.truth, note);
    const cause = render(stated.message, stated.evidence);
    this.recordVerdict({ check, atUs, violation: { cause, ...stated } });
  }

  inconclusive(check: ApplicationCheck, reason: string): void {
    if (this.violations.has(check) || this.skipped.includes(check)) return;
    this.violations.set(check, []);
    this.inconclusiveReasons.set(check, reason);
    this.recordVerdict({ check, doubt: reason });
  }

  conclude(examined: ExaminedRecord): void {
    for (const [check, { failure }] of this.guards)
      if (failure !== undefined && !this.skipped.includes(check))
        this.recordVerdict({ check, doubt: failure });
    const skipped = this.skipped.map((check) => [check, { cases: 0, note: 'listed in "skip"' }]);
    this.recordOwn(EXAMINED, { ...examined, ...Object.fromEntries(skipped) });
  }

  eventsOf(check: string, variant?: string): SequenceEvent[] {
    const [, all] = [...this.violations].find(([name]) => `app.${name}` === check) ?? [];
    const violation = all?.find((one) => one.variant === variant) ?? all?.[0];
    return violation === undefined ? [] : eventsOf(violation, this.cluster.truth);
  }

  private recordVerdict(record: VerdictRecord): void {
    this.recordOwn(VERDICT, record);
  }

  private recordOwn(f: string, value: unknown): void {
    this.record({ process: 0, f, outcome: 'ok', value, invokedAtUs: this.cluster.nowUs() });
  }

  /** Returns the index of the operation. */
  private record(op: Omit<Op, 'index' | 'completedAtUs'>): number {
    unscoped(() => this.ctx?.history.record({ ...op, completedAtUs: this.cluster.nowUs() }));
    return this.recorded++;
  }
}

/** A copy for the history on disk. A result may be a model of an ORM, with cycles. */
function inJson(value: unknown): unknown {
  try {
    const replace = (_: string, part: unknown) => (typeof part === 'bigint' ? String(part) : part);
    return JSON.parse(JSON.stringify(value, replace) ?? 'null');
  } catch {
    return Object.prototype.toString.call(value);
  }
}
