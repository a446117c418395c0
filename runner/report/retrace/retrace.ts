/**
 * Replays a failed run and records its network traffic. The replay is deterministic, so runs that
 * pass never pay for the recording.
 *
 *     evidence ─▶ recorder ─▶ statements and requests ─┬▶ audit, follow-wait ─▶ headline
 *                                                      └▶ steps and sequence diagram
 *
 * A *cause* is a violation that names the faulty step, and a *symptom* is a violation that shows
 * only an effect. An ordinary run checks only a sample of its responses. The replay checks all
 * responses near a cause, or all from the start of the run for a symptom. If the replay finds an
 * earlier violation, that violation becomes the headline of the report, and is traced in a second
 * replay. If the replay of a symptom finds none, another violated rule that names a faulty step
 * becomes the headline in the same way. If data was damaged, such a step must share a transaction
 * or a key with the symptom. `traced-link.ts` says what becomes of the others.
 *
 * For a client that does not recover, the replay follows the client's statement, the request that
 * the statement retries, and the lock holder or leader for which that request waits. For a wrong
 * result, the replay audits the requests that TiDB made for the operations of the symptom, and for
 * those of the five minutes before.
 *
 * Some symptoms are explained without a replay:
 *
 * - A wrong total of the bank is explained by the transfers whose update was lost, if they account
 *   for the whole difference.
 * - A wrong total of the ledger is explained by the first transfer whose entry breaks an account's
 *   chain, unless a scan shows that the query was wrong.
 * - A result that changes under a memory quota, or a difference between replicas, is explained by
 *   the rows that differ.
 */

import type { CaseKind } from '../../../cases/index.ts';
import { type RenderedViolation, violationsOf } from '../../../checker/checker.ts';
import type { Op, Origin } from '../../../checker/history.ts';
import { RequestAudit } from '../../../cluster/checks/index.ts';
import type { SentStatement } from '../../../cluster/inspect/traffic.ts';
import { virtualUs } from '../../../cluster/shared/timestamp.ts';
import type { LoadableCluster } from '../../../cluster/surface.ts';
import type { RunReport } from '../../../reports/model/run-report.ts';
import type { Headline } from '../../../reports/model/run-summary.ts';
import type { Sequence, SequenceEvent } from '../../../reports/model/sequence.ts';
import { ranksLast } from '../../../rules/catalogue/index.ts';
import type { Evidence } from '../../../rules/evidence.ts';
import { type Message, say } from '../../../rules/message.ts';
import { render } from '../../../rules/render.ts';
import type { ObservedViolation } from '../../../rules/violation.ts';
import { Halted } from '../../phases/active-run.ts';
import { withCircumstance } from '../../phases/circumstance.ts';
import { matcherOf } from '../../phases/expected-violations.ts';
import { UNWATCHED } from '../../phases/input-and-result.ts';
import { runPhases } from '../../phases/run-phases.ts';
import { isForeign } from '../../settings/case-name.ts';
import type { RunOptions } from '../../settings/options.ts';
import { assemble } from '../../simulation/assemble.ts';
import { composeSequence } from '../compose-sequence.ts';
import { composeSteps } from './compose-steps.ts';
import type { TracedCause } from './diagnosis.ts';
import { distinctTransactions } from './distinct-transactions.ts';
import { explain } from './explain.ts';
import { CauseFinder } from './find-cause.ts';
import { followWait } from './follow-wait.ts';
import type { DataRead } from './last-writers.ts';
import { idEvents, leaderEvents, nodeEvents } from './node-events.ts';
import { pointEvents } from './point-events.ts';
import { type NamedTrace, Recorder } from './recorder.ts';
import { SURROUNDING_STEPS, Surroundings } from './surroundings.ts';
import { isLinked, mayExplain } from './traced-link.ts';
import { transactionEvents } from './transaction-events.ts';

/** More omitted events than this are the retries of a long wait, which nobody reads. */
const OMITTED_MAX = 5000;

/** Extra time to simulate, because a commit is acknowledged before all stores apply it; µs. */
const AFTER_US = 200_000;
/** Very large responses and the data of all replicas are checked this long before a failure; µs. */
const THOROUGH_US = 60_000_000;

/** The recording begins this long before the first thing that the evidence names; µs. */
const LEAD_US = 600_000_000;

/** The part of a report that a replay starts from. */
export type Failure = Pick<
  RunReport,
  'summary' | 'nodes' | 'faults' | 'keyOperations' | 'memory'
> & {
  readonly headline: Headline & { readonly evidence: Evidence };
  readonly message: Message;
  /** When the violation was seen. */
  readonly atUs: number;
  /** The first violation of another rule that names a faulty step, if this one does not. */
  readonly otherCause?: ObservedViolation | undefined;
};

/** Undefined unless the run has a violation whose time is known. */
export function failureOf(report: RunReport): Failure | undefined {
  const { headline, firstViolation } = report;
  if (headline?.evidence === undefined || firstViolation === undefined) return undefined;
  return {
    ...report,
    headline: { ...headline, evidence: headline.evidence },
    message: report.checks.find(({ name }) => name === firstViolation.check)?.message ?? [],
    atUs: firstViolation.atUs,
    otherCause: otherCauseIn(report, headline.evidence),
  };
}

/** A rule that names the faulty step or, for a symptom without a component, at least its node. */
function otherCauseIn(report: RunReport, own: Evidence): ObservedViolation | undefined {
  const isWhole = (one: RenderedViolation): one is RenderedViolation & ObservedViolation =>
    one.evidence !== undefined && one.atUs !== undefined && one.message !== undefined;
  const all = report.checks
    .flatMap(violationsOf)
    .filter(isWhole)
    .filter((step) => mayExplain(own, step, report))
    .sort((a, b) => (a.atUs ?? 0) - (b.atUs ?? 0));
  const namesNode = ({ evidence: { component, nodes = [] } }: ObservedViolation): boolean =>
    own.component === 'unknown' && component !== 'unknown' && nodes.length > 0;
  return all.find(({ evidence }) => evidence.kind === 'cause') ?? all.find(namesNode);
}

export interface RetraceRequest {
  readonly options: RunOptions;
  readonly kind: CaseKind;
  readonly failure: Failure;
  stopping(): boolean;
  /** Called after every step, with the time that the replay must reach. */
  reached?(nowUs: number, untilUs: number): void;
}

/** The parts of the report that the replay adds or replaces; undefined if it was stopped. */
export async function retrace(
  request: RetraceRequest,
  drain: () => Promise<void>,
): Promise<Pick<RunReport, 'headline' | 'retraced' | 'sequence'> | undefined> {
  const { options, kind, failure, stopping } = request;
  const { worst } = failure.memory ?? {};
  const culprit = worst?.isCulprit === true ? worst : undefined;
  const { cluster, ...input } = assemble(options, UNWATCHED, drain, kind);
  const isSymptom = failure.headline.evidence.kind === 'symptom';
  if (culprit === undefined && isSymptom) cluster.checkEveryResponse(failure.atUs - THOROUGH_US);
  const surroundings = isForeign(options.case)
    ? new Surroundings(failure.summary, failure.atUs)
    : undefined;
  // The memory trackers have already recorded such a statement; only its plan is missing.
  const tracer = culprit === undefined ? new Tracer(cluster, failure, surroundings) : undefined;
  let hasDiverged = false;
  const operation = (op: Op, origin?: Origin): void => {
    hasDiverged ||= differsFromSaved(op, failure);
    tracer?.completed(op, origin);
  };
  const ends = failure.keyOperations
    .filter(({ op }) => isNamed(op, failure))
    .map(({ op }) => op.completedAtUs);
  const haltUs =
    (culprit?.endedUs ?? Math.max(surroundings?.untilUs ?? failure.atUs, ...ends)) + AFTER_US;
  const step = (): void => {
    tracer?.attachIfDue();
    request.reached?.(cluster.nowUs(), haltUs);
  };
  tracer?.attachIfDue();
  const observer = { ...UNWATCHED, operation, step, stopping };
  await runPhases({ ...input, cluster, observer }, { haltUs }).catch((error) => {
    if (!(error instanceof Halted)) throw error;
  });
  if (stopping() || hasDiverged) return undefined;
  const isExpected = matcherOf(input.expectedFindings);
  const unexpected = cluster.collector.violations.filter((one) => !isExpected(one));
  const earlier = tracer && earlierViolation(failure, unexpected);
  const plan = culprit && (await explain(cluster, culprit));
  const isExplained = earlier && isLinked(failure.headline.evidence, earlier.evidence, failure);
  const found = isExplained
    ? undefined
    : (tracer?.conclude() ?? { retraced: { ops: [], steps: [], rows: [], ...(plan && { plan }) } });
  await cluster.stop();
  const isUnexplained = tracer && found?.headline?.evidence?.kind !== 'cause';
  const cause = isUnexplained ? (earlier ?? failure.otherCause) : undefined;
  if (cause === undefined) return found;
  const ofCause = failureAt(failure, cause);
  const traced = await retrace({ ...request, failure: ofCause }, drain);
  const headline = { stepAtUs: ofCause.atUs, ...(traced?.headline ?? ofCause.headline) };
  if (isLinked(failure.headline.evidence, headline.evidence, failure))
    return { ...traced, headline: { ...headline, symptom: failure.headline.sentence } };
  const { sentence: suspect, stepAtUs } = headline;
  const evidence = { ...ofCause.headline.evidence, ...headline.evidence, kind: 'suspect' } as const;
  return { ...traced, headline: { ...failure.headline, evidence, suspect, stepAtUs } };
}

/** The first violation of the replay that precedes the failure, and says more about it. */
function earlierViolation(
  failure: Failure,
  violations: readonly ObservedViolation[],
): ObservedViolation | undefined {
  const { evidence: own } = failure.headline;
  const isLocated = own.component !== 'unknown';
  const first = violations
    .filter(({ rule, evidence }) => !ranksLast(rule) && (evidence.kind === 'cause' || !isLocated))
    .find((step) => mayExplain(own, step, failure));
  return first?.atUs !== undefined && first.atUs < failure.atUs ? first : undefined;
}

/** The failure with another violation of its run as its headline. */
function failureAt({ otherCause: _, ...failure }: Failure, violation: ObservedViolation): Failure {
  const { rule, atUs = failure.atUs, message, evidence: own } = violation;
  const evidence = { ...own, subRule: rule };
  const sentence = render(withCircumstance(message, failure.faults, atUs, evidence), evidence);
  return { ...failure, headline: { ...failure.headline, sentence, evidence }, message, atUs };
}

/** The replay of a case that is not deterministic would show the statements of another run. */
function differsFromSaved(op: Op, { keyOperations }: Failure): boolean {
  const saved = keyOperations.find((one) => one.op.index === op.index);
  return saved !== undefined && JSON.stringify(saved.op) !== JSON.stringify(op);
}

function isNamed({ index }: Op, { headline }: Failure): boolean {
  return headline.evidence.transactions?.some(({ op }) => op === index) === true;
}

/** The earliest time of anything that the evidence names. */
function firstTimeOf(failure: Failure): number {
  const { transactions = [], statement, wait = [] } = failure.headline.evidence;
  const timestamps = transactions.flatMap(({ startTs, readTs }) => startTs ?? readTs ?? []);
  return Math.min(
    failure.atUs,
    statement?.beganUs ?? Infinity,
    ...timestamps.map(virtualUs),
    ...wait.map(({ sinceUs }) => sinceUs),
    ...failure.keyOperations.map(({ op }) => op.invokedAtUs),
  );
}

/** Watches the replay of a failure, and draws the conclusions. */
class Tracer {
  private readonly recorder: Recorder;
  private readonly causes: CauseFinder;
  private readonly fromUs: number;
  private attachedUs = Number.POSITIVE_INFINITY;
  private wait: TracedCause | undefined = undefined;

  constructor(
    private readonly cluster: LoadableCluster,
    private readonly failure: Failure,
    private readonly surroundings: Surroundings | undefined,
  ) {
    const {
      headline: { evidence },
      atUs,
    } = failure;
    const audit = new RequestAudit(cluster.truth);
    this.recorder = new Recorder(evidence, atUs, (statement) => audit.observe(statement));
    this.fromUs = surroundings ? 0 : firstTimeOf(failure) - LEAD_US;
    this.causes = new CauseFinder(audit, evidence, atUs);
  }

  /** The hours before a late failure run without the tap, as fast as the run itself. */
  attachIfDue(): void {
    const { cluster, failure } = this;
    if (cluster.nowUs() < this.fromUs || cluster.nowUs() >= this.attachedUs) return;
    this.attachedUs = cluster.nowUs();
    cluster.watchTraffic(this.recorder);
    cluster.checkEveryResponse(failure.atUs - THOROUGH_US);
  }

  completed(op: Op, origin: Origin | undefined): void {
    if (op.invokedAtUs < this.attachedUs) return;
    const {
      headline: { evidence, violated },
      keyOperations,
    } = this.failure;
    const trace = this.recorder.completed(op, origin);
    this.surroundings?.add(trace);
    const [link] = evidence.wait ?? [];
    if (link === undefined) this.causes.completed(op, trace, this.recorder.hasSubject(trace));
    else if (
      origin &&
      keyOperations.some((one) => one.why === violated && one.op.index === op.index)
    ) {
      this.wait = followWait(link, origin.client, {
        recorder: this.recorder,
        cluster: this.cluster,
      });
    }
  }

  conclude(): Pick<RunReport, 'headline' | 'retraced' | 'sequence'> {
    const { cluster, recorder, failure } = this;
    const involved = recorder.involved();
    const diagnosis = this.wait ?? this.causes.diagnosis(involved);
    const read = diagnosis ? undefined : this.surroundings?.dataReadBy(involved, cluster.truth);
    const unnamed = diagnosis ? undefined : recorder.unnamedStatement();
    const stated = diagnosis
      ? diagnosed(failure.headline, diagnosis)
      : withServer(failure, involved);
    const { traces, evidence } = distinctTransactions(
      diagnosis?.traces ?? [...involved, ...(read?.writers ?? [])],
      withWriters(withLostRequest(withStatement(stated.evidence, unnamed), stated, involved), read),
    );
    const recording = {
      traces,
      related: recorder.related,
      truth: cluster.truth,
      endUs: cluster.nowUs(),
    };
    const atUs = diagnosis?.atUs ?? read?.atUs ?? failure.atUs;
    const {
      events: own,
      omitted,
      all,
    } = transactionEvents(recording, evidence, recorder.reads, atUs);
    const fromUs = Math.min(failure.atUs, ...own.map((event) => event.atUs));
    const leaders = leaderEvents(cluster, evidence, fromUs, failure.atUs);
    const isOfIds = (evidence.subRule ?? stated.violated) === 'pd.ids';
    const nodes = (isOfIds ? idEvents : nodeEvents)(recorder, evidence, failure.atUs);
    const points = pointEvents(recorder.firings, traces, [...own, ...nodes], evidence);
    const diagramOf = (events: readonly SequenceEvent[]): Sequence =>
      composeSequence({
        ...failure,
        atUs,
        evidence,
        events: [...leaders, ...points, ...(unnamed ? events.map(unmarked) : events), ...nodes],
      });
    const short = diagramOf(own);
    const long = omitted > 0 && omitted <= OMITTED_MAX ? diagramOf(all()) : undefined;
    const whole = long && { whole: long.whole ?? long };
    const sequence = { ...short, omitted: short.omitted + omitted, ...whole };
    const around = this.surroundings?.around(traces);
    const retraced = around
      ? composeSteps({ ...recording, traces: around }, SURROUNDING_STEPS)
      : composeSteps(recording);
    const asRead = read && { asRead: read.data };
    return { headline: { ...stated, evidence }, retraced: { ...retraced, ...asRead }, sequence };
  }
}

/** Such a statement has only met the faulty step, which gets an event of its own. */
function unmarked({ violating: _, ...event }: SequenceEvent): SequenceEvent {
  return event;
}

function withWriters(evidence: Evidence, read: DataRead | undefined): Evidence {
  if (read === undefined) return evidence;
  const { transactions = [] } = evidence;
  return { ...evidence, transactions: [...transactions, ...read.transactions] };
}

/** A diagram full of faults seems to explain any error, so the note says why it does not. */
function withLostRequest(
  evidence: Evidence,
  { violated }: Headline,
  [first]: readonly NamedTrace[],
): Evidence {
  if (violated !== 'errors.explained' || evidence.kind !== 'symptom') return evidence;
  const lost = first?.statements.at(-1)?.requests.findLast(({ end }) => end?.error !== undefined);
  if (lost === undefined) return evidence;
  const note =
    `its ${lost.request.body.kind} request to ${lost.to} got no response. After that, TiDB must ` +
    'retry, time out, or report a commit as undetermined, but not return this error';
  return { note, ...evidence };
}

function withStatement(evidence: Evidence, sent: SentStatement | undefined): Evidence {
  if (sent === undefined) return evidence;
  const { sql, to: node, connection, atUs: beganUs } = sent;
  return { statement: { sql, node, connection, beganUs }, ...evidence };
}

function diagnosed(
  headline: Headline,
  { sentence, evidence, atUs }: TracedCause,
): Failure['headline'] {
  if (evidence.kind === 'suspect') return { ...headline, evidence, suspect: sentence };
  const time = atUs !== undefined && { stepAtUs: atUs };
  return { ...headline, sentence, evidence, ...time, symptom: headline.sentence };
}

/** A store does not know which TiDB node sent a request. If the sender is at fault, names it. */
function withServer(
  { headline, message, faults, atUs }: Failure,
  [first]: readonly NamedTrace[],
): Failure['headline'] {
  const { evidence } = headline;
  const server = first?.statements.at(-1)?.to;
  if (first === undefined || server === undefined || evidence.nodes?.length !== 0) return headline;
  const { startTs } = evidence.transactions?.find(({ name }) => name === first.name) ?? {};
  const named = message.flatMap((part) =>
    typeof part === 'object' && 'transaction' in part && part.transaction === startTs
      ? say`${part} on ${{ node: server }}`
      : [part],
  );
  return {
    ...headline,
    sentence: render(withCircumstance(named, faults, atUs, evidence), evidence),
    evidence: { ...evidence, nodes: [server] },
  };
}
