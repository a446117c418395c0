/**
 * Checks of every run, whatever its case. A run that ended early, or whose faults did not work, is
 * `unknown` rather than `invalid`, because the database is not at fault.
 */
import type { Evidence } from '../cluster/shared/evidence.ts';
import type { FaultRecord } from '../nemesis/fault.ts';
import { type Check, type Findings, NO_TIME } from './check.ts';
import { formatVirtualTime } from './virtual-time.ts';

interface Completion {
  /** Phases that began. */
  readonly phases: number;
  /** Why the run ended early; empty if it did not. */
  readonly abortReason: string;
  /** Remark on a run that completed. */
  readonly note?: string | undefined;
}

export const COMPLETE_CHECK: Check<Completion> = {
  name: 'run.complete',
  rule: 'the run completed its setup, safety and liveness phases',
  unit: 'phase',
  run(findings, { phases, abortReason, note }) {
    if (abortReason !== '') findings.inconclusive(abortReason);
    findings.note = note;
    return phases;
  },
};

/** A violated invariant of the simulated cluster. */
export interface Violation {
  readonly rule: string;
  readonly message: string;
  readonly atUs: number;
  readonly evidence: Evidence;
}

interface Assertions {
  /** The violation that ended the run, if one did. */
  readonly violation: Violation | undefined;
  readonly events: number;
}

/** Reports the assertions of `cluster/checks/events/`. Its cause begins with the invariant's name. */
export const INVARIANT_CHECK: Check<Assertions> = {
  name: 'cluster.invariants',
  rule: 'no invariant of the cluster was violated',
  unit: 'event',
  run(findings, { violation, events }) {
    if (violation === undefined) return events;
    const { rule, message, atUs, evidence } = violation;
    findings.add(atUs, () => ({ cause: `${rule}: ${message}`, evidence }));
    return events;
  },
};

export const FAULT_CHECKS: readonly Check<readonly FaultRecord[]>[] = [
  {
    name: 'faults.took-effect',
    rule: 'every fault affected its target, unless another fault prevented it',
    unit: 'fault',
    run(findings, faults) {
      const injected = faults.filter(({ tookEffect, crowdedOut }) => tookEffect || !crowdedOut);
      const failed = injected.find(({ tookEffect }) => !tookEffect);
      reportFault(findings, failed);
      return injected.length;
    },
  },
  {
    name: 'faults.healed',
    rule: 'every fault was observed to end after it was healed',
    unit: 'fault',
    run(findings, faults) {
      const failed = faults.find(({ healed }) => !healed);
      reportFault(findings, failed);
      return faults.filter(({ tookEffect }) => tookEffect).length;
    },
  },
];

function reportFault(findings: Findings, record: FaultRecord | undefined): void {
  if (record === undefined) return;
  const { nemesis, fault, hit, atUs, note } = record;
  findings.inconclusive(`${nemesis}: ${fault} ${hit} at ${formatVirtualTime(atUs)}: ${note}`);
}

/** The crash of a real server. */
export interface Crash {
  readonly node: string;
  /** One sentence, with how it ended and what it logged. */
  readonly description: string;
}

interface Uptime {
  /** Servers whose exits are visible. */
  readonly servers: number;
  /** The first crash, if there was one. */
  readonly crash: Crash | undefined;
  /** Why a crash may have been missed. */
  readonly blindSpot?: string | undefined;
  readonly note?: string;
}

/** A crash of a real server is a finding even if no data is lost. */
export const UPTIME_CHECK: Check<Uptime> = {
  name: 'servers.stayed-up',
  rule: 'no real server crashed or exited unless a fault stopped it',
  unit: 'server',
  run(findings, { servers, crash, blindSpot, note }) {
    findings.note = note;
    if (blindSpot !== undefined) findings.inconclusive(blindSpot);
    if (crash === undefined) return servers;
    const { node, description } = crash;
    findings.add(NO_TIME, () => ({
      cause: description,
      evidence: {
        kind: 'symptom',
        component: 'server',
        expected: `${node} runs until a fault stops it`,
        observed: description,
        nodes: [node],
      },
    }));
    return servers;
  },
};
