/** The options that only the open servers can decide. A run saves them like explicit ones. */

import { cancelsWithoutPanic } from '../../../base/releases.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { failureText } from '../../../cases/shared/responses.ts';
import type { SessionSource } from '../../../cluster/shared/session.ts';
import { RateSearch } from '../../../runner/phases/rate-search.ts';
import type { RunOptions } from '../../../runner/settings/options.ts';
import type { ServerVersion } from '../connect/server-info.ts';
import { describeLoad, fittedLoad, highestRate, needsFitting } from './fitted-load.ts';
import { measureCapacity } from './measure-capacity.ts';

interface FittedRun {
  readonly fitted: RunOptions;
  readonly rate?: RateSearch;
}

/** Throws a `UsageError` if the cluster fails while it is measured. */
export async function withFittedLoad(
  options: RunOptions,
  source: SessionSource,
  say: (text: string) => void,
): Promise<FittedRun> {
  if (!needsFitting(options)) return { fitted: options };
  say('measuring the cluster');
  const capacity = await measureCapacity(source).catch((error: unknown) => {
    throw new UsageError(
      `--target: the cluster failed while it was measured: ${failureText(error)}\nto run without the measurement, add --scale=1/256`,
    );
  });
  const load = fittedLoad(capacity, options);
  for (const line of describeLoad(capacity, load)) say(line);
  const { caseOverrides } = options;
  const fitted = { ...options, caseOverrides: { ...caseOverrides, ...load } };
  // The rate of an aged ledger also decides its past.
  if (caseOverrides.transfersPerSecond !== undefined || caseOverrides.ledgerAgeUs)
    return { fitted };
  const most = highestRate(capacity, options);
  return { fitted, rate: new RateSearch(load.transfersPerSecond, most, say) };
}

/** Before v7.6 every cancellation is a panic, so every seed of a soak would fail for it. */
export function withKnownPanic(options: RunOptions, { product, name }: ServerVersion): RunOptions {
  if (product !== 'TiDB' || cancelsWithoutPanic(name)) return options;
  return { ...options, memory: { knownPanic: 'expect', ...options.memory } };
}
