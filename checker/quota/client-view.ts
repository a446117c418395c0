/**
 * The quota contract on real TiDB servers, whose memory trackers are not visible. It is checked
 * from the errors that clients received, and from TiDB's log where that is available. The checks
 * that need the trackers are reported as not exercised.
 */
import type { FaultRecord } from '../../nemesis/fault.ts';
import { say } from '../../rules/message.ts';
import { type Check, defineCheck, type Findings, notExercised, runCheck } from '../check.ts';
import type { CheckResult } from '../checker.ts';
import { involved } from '../evidence-parts.ts';
import type { Op, OpWith } from '../history.ts';
import { LEDGER_F, type ProbeValue } from '../ledger/ledger-ops.ts';
import type { QuotaBreach } from './breaches.ts';
import { QUOTA_CHECKS } from './quota.ts';
import { TRANSACTION_ENDED } from './quota-cancel.ts';
import { logsQuotaPanic, quotaEnding, SUSPICIOUS_LOSSES } from './quota-errors.ts';

/** As a history records the error. */
const CONNECTION_LOST = /^2013 /;

/** A line in the unified log format that Go code wrote. TiKV's lines name a Rust file. */
const GO_LOG_LINE = /^\[\d{4}\/\d\d\/\d\d [^\]]*\] \[\w+\] \[[\w-]+\.go:\d+\]/;
const LOG_EXCERPT = 200;

/** A client may notice a broken connection this long after the fault that broke it, µs. */
const FAULT_AFTERMATH_US = 120_000_000;

interface LoggedPanic {
  readonly atUs: number;
  readonly node: string;
  readonly line: string;
}

/** Collects what clients and logs show of memory quotas. */
export class ClientQuotaView {
  readonly breaches: QuotaBreach[] = [];
  /** Operations that ended in a panic. */
  readonly panics: Op[] = [];
  readonly probes: OpWith<ProbeValue>[] = [];
  loggedPanic: LoggedPanic | undefined = undefined;
  hasTidbLog = false;

  observe(op: Op): void {
    const probe = op.f === LEDGER_F.probe ? (op as OpWith<ProbeValue>) : undefined;
    const isUnderQuota = typeof probe?.value?.quota === 'number';
    if (probe !== undefined && isUnderQuota) this.probes.push(probe);
    const outcome = outcomeOf(op, isUnderQuota ? probe?.value : undefined);
    if (outcome === undefined) return;
    if (outcome === 'panicked') this.panics.push(op);
    this.breaches.push({ fromUs: op.invokedAtUs, untilUs: op.completedAtUs, outcome });
  }

  /** A log line of a server that may be TiDB; the caller filters out TiKV and PD nodes. */
  observeLog(atUs: number, node: string, line: string): void {
    this.hasTidbLog ||= GO_LOG_LINE.test(line);
    if (logsQuotaPanic(line)) this.loggedPanic ??= { atUs, node, line };
  }

  /** The results of all quota checks, in the same order as for a simulated run. */
  conclude(faults: readonly FaultRecord[]): CheckResult[] {
    return QUOTA_CHECKS.map((check) => {
      const visible = VISIBLE_CHECKS.find(({ name }) => name === check.name);
      return visible === undefined
        ? notExercised(check, 'needs the memory trackers of the simulated cluster')
        : runCheck(visible, { view: this, faults });
    });
  }
}

/** Undefined if nothing shows that the operation exceeded a quota. */
function outcomeOf(
  { error = '' }: Op,
  probe: ProbeValue | null | undefined,
): QuotaBreach['outcome'] | undefined {
  const hasSpilled = (probe?.diskBytes ?? 0) > 0;
  return quotaEnding(error, Boolean(probe)) ?? (hasSpilled ? 'spilled' : undefined);
}

interface Seen {
  readonly view: ClientQuotaView;
  readonly faults: readonly FaultRecord[];
}

const VISIBLE_CHECKS: readonly Check<Seen>[] = [
  defineCheck('quota.no-panic', checkNoPanic),
  defineCheck('quota.clean-cancel', checkCleanCancel),
];

const IN_MEMORY_CONTROL = { kind: 'cause', component: 'memory' } as const;
const PANIC = { ...IN_MEMORY_CONTROL, expected: 'error 8175 or 8176, without a panic' };

function checkNoPanic(findings: Findings, { view, faults }: Seen): number {
  const { panics, loggedPanic, probes, breaches, hasTidbLog } = view;
  for (const { f, index, error = '', completedAtUs } of panics) {
    const message = say`a memory quota ended ${f} #${index} with a panic: error ${error}`;
    const transactions = [involved({ f, index }, 'exceeded the quota')];
    const evidence = { ...PANIC, observed: `error ${error}`, transactions };
    findings.add(completedAtUs, () => ({ message, evidence, ops: [index] }));
  }
  if (loggedPanic !== undefined && panics.length === 0) {
    const { atUs, node, line } = loggedPanic;
    const observed = line.slice(0, LOG_EXCERPT);
    const evidence = { ...PANIC, observed, nodes: [node] };
    findings.add(atUs, () => ({
      message: say`${{ node }} logged a memory quota panic: ${observed}`,
      evidence,
    }));
  }
  // From outside, a connection that the server dropped looks like one that the network dropped.
  const lost = probes.filter(
    (op) => CONNECTION_LOST.test(op.error ?? '') && !isNearFault(op, faults),
  );
  if (lost.length >= SUSPICIOUS_LOSSES) {
    findings.inconclusive(
      `${lost.length} queries under a memory quota lost their connection while no fault was ` +
        "active: look for a panic in TiDB's log",
      lost.slice(0, SUSPICIOUS_LOSSES).map(({ index }) => index),
    );
  }
  if (breaches.length > 0) {
    findings.note = hasTidbLog
      ? "checked from client errors and TiDB's log"
      : "checked from client errors only: TiDB's log was not available";
  }
  return breaches.length;
}

function isNearFault(op: Op, faults: readonly FaultRecord[]): boolean {
  return faults.some(
    ({ atUs, untilUs }) =>
      atUs <= op.completedAtUs && op.invokedAtUs <= untilUs + FAULT_AFTERMATH_US,
  );
}

function checkCleanCancel(findings: Findings, { view }: Seen): number {
  const cancelled = view.probes.filter(({ value }) => value?.transaction !== undefined);
  for (const { index, value, completedAtUs } of cancelled) {
    if (value?.transaction !== 'ended') continue;
    const query = say`the ${value.kind} query under a quota of ${{ bytes: value.quota ?? 0 }}`;
    const message = say`cancelling ${query} also ended its transaction (probe #${index})`;
    const transactions = [involved({ f: LEDGER_F.probe, index }, 'was cancelled')];
    const evidence = { ...IN_MEMORY_CONTROL, ...TRANSACTION_ENDED, transactions };
    findings.add(completedAtUs, () => ({ message, evidence, ops: [index] }));
  }
  return cancelled.length;
}
