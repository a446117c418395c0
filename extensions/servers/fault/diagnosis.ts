import { UsageError } from '../../../base/usage-error.ts';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';

/** The result of one check before a run: a row in the table of `wavetank preflight`. */
export interface Diagnosis {
  /** The thing that was checked: `privileges`, `pause db-1`. */
  readonly subject: string;
  readonly status: 'ok' | 'warning' | 'failed' | 'skipped';
  /** The finding and, for a problem, its remedy. */
  readonly detail: string;
  /** The fault that this rules out or puts in doubt. */
  readonly fault?: PlannedFault;
}

export function ok(subject: string, detail: string): Diagnosis {
  return { subject, status: 'ok', detail };
}

export function warning(subject: string, detail: string): Diagnosis {
  return { subject, status: 'warning', detail };
}

export function failed(subject: string, detail: string): Diagnosis {
  return { subject, status: 'failed', detail };
}

export function skipped(subject: string, detail: string): Diagnosis {
  return { subject, status: 'skipped', detail };
}

export function subjectOf({ fault, target }: PlannedFault): string {
  return `${fault} ${target}`;
}

export function cannotInject(fault: PlannedFault, reason: string): Diagnosis {
  return { ...failed(subjectOf(fault), reason), fault };
}

/** The machine lacks a tool for this fault. The run goes on without it, and says so. */
export function omitted(fault: PlannedFault, reason: string): Diagnosis {
  return { ...skipped(subjectOf(fault), reason), fault };
}

/** Prints the warnings, and throws a `UsageError` with one line for each distinct failure. */
export function enforce(diagnoses: readonly Diagnosis[], say: (text: string) => void): void {
  const failures = new Map<string, string>();
  for (const { subject, status, detail, fault } of diagnoses) {
    if (status === 'warning') say(`warning: ${subject}: ${detail}`);
    if (status !== 'failed' || failures.has(detail)) continue;
    const what = fault
      ? `cannot inject ${fault.fault} into ${fault.target}`
      : `--target: ${subject}`;
    failures.set(detail, `${what}: ${detail}`);
  }
  if (failures.size > 0) throw new UsageError([...failures.values()].join('\n'));
}
