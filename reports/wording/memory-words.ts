import { bytes } from './wording.ts';

/** At its last token, TiDB's rate limit "delegates" the breach to the next action. */
export function nameOfAction(action: string): string {
  return action === 'delegate' ? 'rate-limit exhausted' : action;
}

/** The largest statement may have had its own quota or none, so it need not have exceeded one. */
export function describeLargest(memory: {
  readonly peakTracked: number;
  readonly quota: number;
}): string {
  return `${bytes(memory.peakTracked)} under any quota (the default is ${bytes(memory.quota)})`;
}
