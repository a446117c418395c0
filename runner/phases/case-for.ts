import { cancelsWithoutPanic } from '../../base/releases.ts';
import { UsageError } from '../../base/usage-error.ts';
import { type Case, type CaseRequest, capabilitiesOf, kindNamed } from '../../cases/index.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import type { RunOptions } from '../settings/options.ts';
import type { Settings } from '../settings/settings.ts';

/**
 * The case of a run.
 *
 * @param kind of a user-defined case
 * @param tidbVersion of real servers; empty if they are not TiDB
 */
export function caseFor(
  options: RunOptions,
  kind = kindNamed(options.case),
  tidbVersion: string = options.profile,
): Case {
  if (kind !== undefined) return kind.make(requestFor(options, tidbVersion));
  throw new UsageError(`the user-defined case ${options.case} was not loaded`);
}

/** Where every cancellation is the known panic, the probe is off unless it is requested. */
export function requestFor(options: RunOptions, tidbVersion: string): CaseRequest {
  if (capabilitiesOf(options.case).probesQuota !== true) return options;
  const quotaProbe = cancelsWithoutPanic(tidbVersion) ? 'on' : 'off';
  const rng = (label: string): Rng => new Rng(options.seed, label);
  return { ...options, rng, caseOverrides: { quotaProbe, ...options.caseOverrides } };
}

/** The settings of a run, with the default of its quota probe. */
export function settingsInForce(options: RunOptions): Settings {
  const { quotaProbe } = requestFor(options, options.profile).caseOverrides;
  const { caseOverrides, memory } = options;
  return { ...options, ...caseOverrides, ...memory, ...(quotaProbe && { quotaProbe }) };
}
