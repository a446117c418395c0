import { bytes } from './wording.ts';

/** At its last token, TiDB's rate limit "delegates" the breach to the next action. */
export function nameOfAction(action: string): string {
  if (action === 'forced-spill') return 'forced spill';
  return action === 'delegate' ? 'rate-limit exhausted' : action;
}

/** The statement may have had its own quota or none, so it need not have exceeded one. */
export function describeLargest(memory: {
  readonly peakTracked: number;
  readonly quota: number;
}): string {
  const quotas = `the default quota is ${bytes(memory.quota)}, but a session may set another`;
  return `up to ${bytes(memory.peakTracked)} (${quotas})`;
}
