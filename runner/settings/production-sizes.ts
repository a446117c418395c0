/**
 * With `--rows`, every size among the settings is that of production. The options keep these sizes,
 * so that results and commands repeat what the user typed, and the simulation divides them.
 */

import { count } from '../../base/counted.ts';
import { formatFlags } from '../../base/format-command.ts';
import { formatByteSize } from '../../base/size.ts';
import { UsageError } from '../../base/usage-error.ts';
import { costsAtScale } from '../../cluster/shared/costs.ts';
import type { RunOptions } from './options.ts';
import { parseBytes } from './scalar.ts';
import type { Settings } from './settings.ts';
import type { RunTarget } from './target.ts';

/** The table of TiDB issue 32624 had 4.8 million rows in 1.2 million accounts. */
const ROWS_PER_ACCOUNT = 4;

/** A table of this size is loaded, verified and checked within seconds. */
const SIMULATED_ROWS = 50_000;

/** What does not shrink with the scale, such as the smallest region, takes a tenth of this quota. */
const LEAST_QUOTA_BYTES = 128 * 2 ** 10;

/** An account keeps all its rows at any scale, so with fewer, one account would weigh too much. */
const LEAST_ACCOUNTS = 500;

/** The scale and the accounts that follow from `--rows`. Throws a `UsageError` for a conflict. */
export function sizesOfRows(settings: Settings, target: RunTarget): Settings {
  const { rows, scaleDenominator } = settings;
  if (rows === undefined) return {};
  const { accounts = Math.max(2, Math.round(rows / ROWS_PER_ACCOUNT)) } = settings;
  if (accounts > rows) {
    throw new UsageError(
      `--rows: each of the ${count(accounts)} accounts has a row: use at least ` +
        `${formatFlags({ rows: accounts })}, or fewer accounts`,
    );
  }
  if (target.isSimulated)
    return { accounts, scaleDenominator: scaleDenominator ?? scaleFor(rows, accounts, settings) };
  if ((scaleDenominator ?? 1) === 1) return { accounts, scaleDenominator: 1 };
  throw new UsageError('--rows: real servers get all of these rows: leave out --scale');
}

/** The largest scale at which the table is cheap, unless the model would then be too coarse. */
function scaleFor(rows: number, accounts: number, settings: Settings): number {
  const { memQuotaBytes = costsAtScale(1).memQuotaBytes } = settings;
  const most = Math.min(memQuotaBytes / LEAST_QUOTA_BYTES, accounts / LEAST_ACCOUNTS);
  let denominator = 1;
  while (rows / denominator > SIMULATED_ROWS && 2 * denominator <= most) denominator *= 2;
  return denominator;
}

type SizedOptions = Pick<RunOptions, 'caseOverrides' | 'scaleDenominator' | 'memory'>;

/** How many bytes of the settings stand for one byte in the cluster. */
export function sizeFactorOf({ caseOverrides, scaleDenominator }: SizedOptions): number {
  return caseOverrides.rows === undefined ? 1 : scaleDenominator;
}

/** The memory settings as the simulated cluster gets them. */
export function scaledMemory(options: SizedOptions): RunOptions['memory'] {
  const { memQuotaBytes, tmpStorageQuotaBytes, serverMemoryLimit = '' } = options.memory;
  const scaled = (bytes: number): number => Math.ceil(bytes / sizeFactorOf(options));
  // A percentage of the machine's memory shrinks with that memory.
  const limitBytes = parseBytes(serverMemoryLimit);
  return {
    ...options.memory,
    ...(memQuotaBytes && { memQuotaBytes: scaled(memQuotaBytes) }),
    ...(tmpStorageQuotaBytes && { tmpStorageQuotaBytes: scaled(tmpStorageQuotaBytes) }),
    ...(limitBytes && { serverMemoryLimit: formatByteSize(scaled(limitBytes)) }),
  };
}
