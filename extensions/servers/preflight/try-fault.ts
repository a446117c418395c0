import { setTimeout as sleep } from 'node:timers/promises';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import type { ArmedFault } from '../../../nemesis/inject/index.ts';
import { type Diagnosis, failed, ok, skipped, subjectOf } from '../fault/diagnosis.ts';
import type { FaultHit } from '../logs/unplanned-exits.ts';
import type { Servers } from '../start/servers.ts';

const POLL_MS = 50;
/** The interval at which the injector repeats a request, too. */
const RETRY_MS = 1000;
/** Time for a fault to be accepted, and then to take effect. */
const ADMISSION_LIMIT_MS = 5_000;
const EFFECT_LIMIT_MS = 15_000;
const RECOVERY_LIMIT_MS = 120_000;

export interface FaultTrial {
  readonly diagnosis: Diagnosis;
  /** Whether the servers are as they were before. */
  readonly isRestored: boolean;
}

/**
 * Injects one fault, waits until its effect is observed, and heals it.
 * @param injected gets the fault, unless it is refused
 */
export async function tryFault(
  servers: Servers,
  planned: PlannedFault,
  stopping: () => boolean,
  injected: FaultHit[],
): Promise<FaultTrial> {
  const subject = subjectOf(planned);
  const armed = await inject(servers, planned);
  if (typeof armed === 'string') return { diagnosis: failed(subject, armed), isRestored: true };
  injected.push({ fault: planned.fault, hit: armed.hit, crowdedOut: false });
  const isAbandoned = (): boolean => stopping() || servers.lostControl?.() !== undefined;
  const reason = (): string => {
    const text = servers.lostControl?.() ?? armed.trouble?.() ?? '';
    return text === '' ? '' : `: ${text}`;
  };
  await until(() => armed.isActive() || isAbandoned(), EFFECT_LIMIT_MS);
  let tookEffect = armed.isActive();
  const whyNoEffect = reason();
  const healingMs = performance.now();
  let healedMs = Number.NEGATIVE_INFINITY;
  await until(() => {
    tookEffect ||= armed.isActive();
    if (armed.isOver() || armed.isHopeless?.() === true || isAbandoned()) return true;
    if (performance.now() < healedMs + RETRY_MS) return false;
    healedMs = performance.now();
    armed.heal();
    return false;
  }, RECOVERY_LIMIT_MS);
  // The caller restores the servers in any case.
  if (stopping()) return { diagnosis: skipped(subject, 'interrupted'), isRestored: false };
  if (!armed.isOver()) {
    const detail = `${armed.hit} did not recover, and may need to be restored by hand${reason()}`;
    return { diagnosis: failed(subject, detail), isRestored: false };
  }
  if (!tookEffect) {
    return { diagnosis: failed(subject, `no effect was observed${whyNoEffect}`), isRestored: true };
  }
  const seconds = ((performance.now() - healingMs) / 1000).toFixed(1);
  const effect = armed.effect?.() ?? '';
  const detail = `took effect${effect === '' ? '' : ` (${effect})`}, healed in ${seconds} s`;
  return { diagnosis: ok(subject, detail), isRestored: true };
}

/** The injected fault, or why it was refused. */
async function inject(servers: Servers, planned: PlannedFault): Promise<ArmedFault | string> {
  const deadlineMs = performance.now() + ADMISSION_LIMIT_MS;
  for (;;) {
    const armed = servers.arm(planned, subjectOf(planned));
    const refusal = typeof armed === 'string' ? armed : armed.inject();
    if (refusal === undefined) return armed;
    if (performance.now() > deadlineMs) return refusal;
    await sleep(RETRY_MS);
  }
}

async function until(isDone: () => boolean, limitMs: number): Promise<void> {
  const deadlineMs = performance.now() + limitMs;
  while (!isDone() && performance.now() < deadlineMs) await sleep(POLL_MS);
}
