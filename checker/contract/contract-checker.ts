import { cached } from '../../base/cached.ts';
import { firstReleaseWith, listsSessionTrackers } from '../../base/releases.ts';
import { formatSize } from '../../base/size.ts';
import { checkOf } from '../../rules/catalogue/index.ts';
import { CheckGuard } from '../../rules/guard.ts';
import type { SignatureParts } from '../../rules/identity.ts';
import { say } from '../../rules/message.ts';
import { NO_TIME, type StatedViolation } from '../../rules/violation.ts';
import { type CheckCollector, defineCheck, runCheck } from '../check.ts';
import type { CheckResult } from '../checker.ts';
import { usesLimitedStorage } from './accounting.ts';
import { INDEX_ALARM } from './alarms.ts';
import { isFarAboveQuota } from './excess-memory.ts';
import {
  type ExecutionRecord,
  hasResult,
  isBreaching,
  type LoggedAlarm,
  UNATTRIBUTED,
} from './execution.ts';
import type { ContractFinding, ContractViolation } from './finding.ts';
import { FindingGroups } from './finding-groups.ts';
import { IndexAlarms } from './index-alarms.ts';
import { judge } from './judge.ts';
import { withKnownDefect } from './known-defects.ts';
import { UNTYPED_CANCELLATION } from './panics.ts';
import { folderNameOf, signatureOf } from './signature.ts';

/** Evidence from outside the connection. */
export interface EvidenceSource {
  /** `not given`: the user named none. `doubtful`: it may not show what the statements did. */
  readonly state: 'examined' | 'not given' | 'doubtful';
  /** Why it was not examined. */
  readonly remark?: string;
}

export type Sources = Readonly<Record<'log' | 'tmpStorage' | 'statusPort', EvidenceSource>>;

const SHOWN_BY: Readonly<Record<keyof Sources, string>> = {
  log: 'runtime errors in the log',
  tmpStorage: 'leaked temporary files',
  statusPort: 'leaked goroutines, stacks of hangs and untracked memory',
};

/** Each kind of evidence that could not be seen, with the reason. */
export function notExamined(sources: Sources): string[] {
  const names = Object.keys(SHOWN_BY) as (keyof Sources)[];
  return names
    .filter((name) => sources[name].state !== 'examined')
    .map((name) => `${SHOWN_BY[name]}: ${sources[name].remark}`);
}

/** The checks of the contract, each with the executions that could fail it. */
const EXAMINES = {
  'quota.ends': ({ ending }) => ending !== 'interrupted',
  'quota.same-answer': ({ result = 'reference', contents }) =>
    result !== 'reference' || contents !== undefined,
  'quota.enforced': (record) =>
    record.quotaBytes > 0 &&
    record.memoryBytes !== undefined &&
    (record.liveMemory !== undefined || (record.enforcement === 'cancels' && hasResult(record))),
  'quota.no-panic': isBreaching,
  'quota.clean-cancel': ({ session, error }) => session !== undefined && error !== undefined,
  'quota.no-leak': isBreaching,
  'quota.audit': ({ accounting }) => accounting?.keptMemoryBytes !== undefined,
  'quota.tmp-storage': usesLimitedStorage,
} as const satisfies Record<string, (record: ExecutionRecord) => boolean>;

type ContractCheck = keyof typeof EXAMINES;

/** The executions for which a check could not be decided, however the server behaved. */
const SKIPS = {
  'quota.ends': ({ ending, excuse }) =>
    ending === 'timed out' || (ending === 'disconnected' && !!excuse),
  'quota.enforced': (record) =>
    record.quotaBytes > 0 &&
    hasResult(record) &&
    record.enforcement !== undefined &&
    (record.memoryBytes === undefined ||
      (record.enforcement === 'throttles' && isFarAboveQuota(record))),
  'quota.clean-cancel': ({ ending, excuse }) => ending !== 'interrupted' && excuse !== undefined,
  'quota.no-leak': ({ ending, excuse, remainsLostTo }) =>
    remainsLostTo !== undefined ||
    (ending !== 'interrupted' && excuse?.symptom === 'lost connection'),
} as const satisfies Partial<Record<ContractCheck, (record: ExecutionRecord) => boolean>>;

function canSkip(check: ContractCheck): check is keyof typeof SKIPS {
  return check in SKIPS;
}

/** Whether any clause of the contract stays undecided for an execution. */
export function isPartlyDecided(record: ExecutionRecord): boolean {
  return Object.values(SKIPS).some((skips) => skips(record));
}

const ALL_CHECKS = Object.keys(EXAMINES) as readonly ContractCheck[];

/** The simulation has checks of its own with these names, so only real servers decide them here. */
const OF_ACCOUNTING: readonly ContractCheck[] = ['quota.audit', 'quota.tmp-storage'];

/** Why the trackers of a real server were not read after an execution. */
function auditObstacle({ hasWriteBuffer }: ExecutionRecord, version: string | undefined): string {
  if (!listsSessionTrackers(version))
    return `PROCESSLIST shows a session's tracked memory only from ${firstReleaseWith('session trackers')}`;
  return hasWriteBuffer
    ? 'a transaction keeps the tracked memory of its writes and locks'
    : 'the tracked memory of the session could not be read from PROCESSLIST';
}

export const CONTRACT_CHECKS = ALL_CHECKS.filter((check) => !OF_ACCOUNTING.includes(check));

/** How well a run could see the exits of its servers. */
export interface Uptime {
  /** Servers whose exits are visible. */
  readonly servers: number;
  /** Why a crash may have been missed. */
  readonly blindSpot?: string | undefined;
  readonly note?: string | undefined;
}

export interface Expectations {
  /** Signatures that are shown, but do not fail a run. */
  readonly expectedFindings?: readonly string[] | undefined;
  /** The other signatures under which `expectedFindings` may list a violation. */
  readonly aliasesOf?: (violation: ContractViolation, record: ExecutionRecord) => SignatureParts[];
  /** Whether the quota panic of TiDB issue 32624 is accepted. */
  readonly expectsKnownPanic?: boolean | undefined;
  /** As the server reports it. */
  readonly version?: string | undefined;
}

/** Judges executions one at a time, and gives each check of the contract its verdict. */
export class ContractChecker {
  readonly groups: FindingGroups;
  /** Executions are independent, so the judge goes on after one has made it fail. */
  readonly guard = new CheckGuard();
  private readonly examined = new Map<string, number>();
  private readonly skipped = new Map<string, number>();
  /** For the executions after which the trackers of a real server were to be read. */
  private readonly auditObstacles = new Set<string>();
  /** The first execution of each signature. */
  private readonly firsts = new Map<
    string,
    { record: ExecutionRecord; violation: ContractViolation; atUs: number }
  >();
  /** For each check, the first violation that may be no defect. */
  private readonly undecided = new Map<string, string>();
  /** By name. Each counts only if nothing else has shown it, such as a statement with its error. */
  private readonly relayedAlarms = new Map<string, readonly [LoggedAlarm, atUs: number]>();
  private readonly indexAlarms = new IndexAlarms();

  constructor(protected readonly expectations: Expectations = {}) {
    this.groups = new FindingGroups(expectations.expectedFindings ?? [], expectations.version);
  }

  /**
   * Returns the violations of the execution that are findings.
   *
   * @param checks those that count it as a case
   */
  add(record: ExecutionRecord, atUs: number, checks = ALL_CHECKS): ContractViolation[] {
    return this.guard.run(() => this.judgeExecution(record, atUs, checks)) ?? [];
  }

  private judgeExecution(
    record: ExecutionRecord,
    atUs: number,
    checks: readonly ContractCheck[],
  ): ContractViolation[] {
    const { alarm } = record;
    if (alarm?.isRelayed) {
      if (!this.relayedAlarms.has(alarm.name)) this.relayedAlarms.set(alarm.name, [alarm, atUs]);
      return [];
    }
    this.indexAlarms.add(record, atUs);
    const isAccepted = ({ symptom }: ContractViolation): boolean =>
      this.expectations.expectsKnownPanic === true && symptom === UNTYPED_CANCELLATION;
    const withAliases = (violation: ContractViolation): ContractViolation => {
      const aliases = this.expectations.aliasesOf?.(violation, record);
      return aliases ? { ...violation, aliases } : violation;
    };
    const named = (violation: ContractViolation): ContractViolation =>
      this.groups.named(withAliases(violation), record);
    const judged = judge(
      record,
      (violation) => isAccepted(violation) || this.groups.expects(withAliases(violation), record),
      this.expectations.version,
    ).map(named);
    const violations = judged.filter((violation) => !isAccepted(violation));
    const listed = judged.map(signatureOf);
    for (const violation of violations.length === 0 ? [] : judge(record, () => true).map(named))
      if (!listed.includes(signatureOf(violation)) && violation.caveat === undefined)
        this.groups.addConsequence(violation);
    for (const check of checks) {
      const hasViolation = violations.some(({ rule }) => checkOf(rule) === check);
      const isSkipped = !hasViolation && canSkip(check) && SKIPS[check](record);
      const counts = isSkipped ? this.skipped : this.examined;
      if (check === 'quota.audit' && record.accounting && !EXAMINES[check](record))
        this.auditObstacles.add(auditObstacle(record, this.expectations.version));
      if (hasViolation || isSkipped || EXAMINES[check](record))
        counts.set(check, (counts.get(check) ?? 0) + 1);
    }
    if (violations.length === 0) this.groups.addClean(record);
    for (const violation of violations) {
      const { rule, observed, caveat } = violation;
      if (caveat === undefined && (record.sent ?? nodeOf(record)))
        cached(this.firsts, signatureOf(violation), () => ({ record, violation, atUs }));
      if (caveat === undefined) this.groups.add(violation, record, atUs);
      else this.leaveUndecided(checkOf(rule), `${under(record)}${observed}, but ${caveat}`);
    }
    return violations.filter(({ caveat }) => caveat === undefined);
  }

  /** After the last record. */
  conclude(): void {
    const known = new Set(this.findings().map(({ parts }) => parts.symptom));
    for (const [name, [alarm, atUs]] of this.relayedAlarms)
      if (!known.has(name))
        this.add({ ...UNATTRIBUTED, alarm: { ...alarm, isRelayed: false } }, atUs);
    this.relayedAlarms.clear();
  }

  /**
   * After `conclude`: turns error 8133 into a wrong error, if the data was consistent after all.
   *
   * @param consistentTables those whose indexes and replicas the final audit has compared
   */
  reviewAlarms(consistentTables: readonly string[]): void {
    const refuted = this.guard.run(() => this.indexAlarms.takeRefuted(consistentTables)) ?? [];
    if (refuted.length === 0) return;
    const signature = signatureOf({ kind: 'inconsistency', symptom: INDEX_ALARM });
    this.groups.remove(signature);
    this.firsts.delete(signature);
    for (const [record, atUs] of refuted) this.add(record, atUs, []);
  }

  findings(): readonly ContractFinding[] {
    return this.guard.run(() => this.groups.findings()) ?? [];
  }

  /** Makes a check unknown, unless it has a finding. */
  leaveUndecided(check: string, cause: string): void {
    if (!this.undecided.has(check)) this.undecided.set(check, cause);
  }

  /** @param sources absent if the records have all their evidence in them */
  results(sources?: Sources): CheckResult[] {
    const all = this.findings();
    const decide = (collector: CheckCollector, check: ContractCheck): number => {
      if (canSkip(check)) collector.skipped[check] += this.skipped.get(check) ?? 0;
      const cause = this.undecided.get(check);
      if (cause !== undefined) collector.inconclusive(cause);
      const isVisible = sources === undefined || noteSources(collector, check, sources);
      if (check === 'quota.audit' && !this.examined.has(check))
        collector.note = [...this.auditObstacles].join('; ');
      this.report(collector, check, all);
      return isVisible ? (this.examined.get(check) ?? 0) : 0;
    };
    // Their other sub-rules need the trackers of the simulated cluster.
    const isShown = (check: ContractCheck): boolean =>
      CONTRACT_CHECKS.includes(check) ||
      this.examined.has(check) ||
      (check === 'quota.audit' && this.auditObstacles.size > 0);
    return ALL_CHECKS.filter(isShown)
      .map((check) => runCheck(defineCheck(check, decide), check))
      .map(({ rules: _, ...result }) => result);
  }

  /** A crash is a violation even if no data is lost. */
  uptimeResult({ servers, blindSpot, note }: Uptime): CheckResult {
    const all = this.findings();
    const stayedUp = defineCheck('servers.stayed-up', (collector) => {
      collector.note = note;
      if (blindSpot !== undefined) collector.inconclusive(blindSpot);
      return Math.max(servers, this.report(collector, 'servers.stayed-up', all));
    });
    return runCheck(stayedUp, undefined);
  }

  /** @param servers those whose responses or logs were seen */
  alarmResult(servers: number): CheckResult {
    const noAlarm = defineCheck('servers.no-alarm', (collector) => {
      this.report(collector, 'servers.no-alarm', this.findings());
      return servers;
    });
    return runCheck(noAlarm, undefined);
  }

  /** Reports the findings of one check, and returns how many there are. */
  private report(
    collector: CheckCollector,
    check: string,
    all: readonly ContractFinding[],
  ): number {
    collector.failure = this.guard.failure;
    const own = all.filter(({ rule }) => checkOf(rule) === check);
    for (const finding of own.filter(({ isExpected }) => !isExpected)) {
      // The earliest violation decides a verdict, so only the worst finding has a time.
      const atUs = finding === all[0] ? finding.firstAtUs : NO_TIME;
      collector.report(finding.rule, atUs, () => this.violationOf(finding));
    }
    if (own.length > 0) collector.note = `expected: ${own.map((one) => one.signature).join('; ')}`;
    return own.length;
  }

  /** A finding shows its simplest execution. In a workload, its violation shows the first. */
  private violationOf(finding: ContractFinding): StatedViolation {
    const { signature, name, sql, firstAtUs } = finding;
    const first = [...this.firsts.values()].find(
      ({ atUs, violation }) => atUs === firstAtUs && this.groups.resolve(violation) === signature,
    );
    const { expected, observed } = first?.violation ?? finding;
    const node = first && nodeOf(first.record);
    const statement = first?.record.sent ?? { sql };
    const { regression } = withKnownDefect(finding);
    const prefix = regression === undefined ? '' : `${regression}: `;
    return {
      message: say`${prefix}${under(first?.record ?? finding)}${observed}${{ detail: say` (${signature})` }}`,
      variant: name,
      evidence: {
        kind: 'symptom',
        expected,
        observed,
        ...(sql !== '' && { statement }),
        ...(node && { nodes: [node] }),
      },
    };
  }
}

function nodeOf({ crash }: ExecutionRecord): string | undefined {
  return crash && 'node' in crash ? crash.node : undefined;
}

/** For a case that reports a wrong result under its own rule: the variant that a finding has. */
export function variantOf(record: ExecutionRecord): Pick<StatedViolation, 'variant'> {
  const [violation] = judge(record);
  return violation === undefined ? {} : { variant: folderNameOf(signatureOf(violation)) };
}

/** Returns whether the check had any evidence. */
function noteSources(collector: CheckCollector, check: ContractCheck, sources: Sources): boolean {
  const { log, tmpStorage, statusPort } = sources;
  if (check === 'quota.no-panic') {
    if (log.state === 'doubtful') collector.inconclusive(log.remark ?? '');
    collector.note =
      log.state === 'examined'
        ? "checked from client errors and TiDB's log"
        : `checked from client errors only: ${log.remark}`;
  }
  if (check !== 'quota.no-leak') return true;
  for (const { state, remark = '' } of [statusPort, tmpStorage]) {
    if (state === 'doubtful') collector.inconclusive(remark);
    if (state !== 'examined') collector.note = remark;
  }
  return tmpStorage.state === 'examined' || statusPort.state === 'examined';
}

/** The start of a sentence about an execution. */
export function under({
  quotaBytes,
  scenario,
}: Pick<ExecutionRecord, 'quotaBytes' | 'scenario'>): string {
  const { event, eventAt } = scenario ?? {};
  if (event === 'forced spill' || event === 'forced cancellation')
    return `with a ${event} at allocation ${eventAt}, `;
  return quotaBytes > 0 ? `under a quota of ${formatSize(quotaBytes)}, ` : '';
}
