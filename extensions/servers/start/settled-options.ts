/** The options that only the open servers can decide. A run saves them like explicit ones. */

import { UsageError } from '../../../base/usage-error.ts';
import { failureText } from '../../../cases/shared/responses.ts';
import type { SessionSource } from '../../../cluster/shared/session.ts';
import { RateSearch } from '../../../runner/phases/rate-search.ts';
import type { RunOptions } from '../../../runner/settings/options.ts';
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
