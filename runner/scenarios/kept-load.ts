/**
 * What a kept scenario does to the cluster. A run with less of it shows nothing about the failure.
 * How the cluster reacts, and the settings of its memory, are no part of it, because a fix changes them.
 */

import { counted } from '../../base/counted.ts';
import { settingsInForce } from '../phases/case-for.ts';
import type { RunOptions } from '../settings/options.ts';
import { printed } from '../settings/replay-command.ts';
import { SETTINGS, type Settings, setAmong } from '../settings/settings.ts';

export const LOAD_SETTINGS = [
  'runTimeUs',
  'rows',
  'accounts',
  'ledgerAgeUs',
  'concurrency',
  'transfersPerSecond',
  'maxTxnLength',
  'txnStyles',
  'tableFeatures',
  'memoryMix',
  'quotaProbe',
  'serverLimitProbe',
  'search',
] as const;

export type KeptLoad = Pick<Settings, (typeof LOAD_SETTINGS)[number]> & {
  /** The number of planned faults. */
  readonly faults?: number | undefined;
};

export function loadOf(options: RunOptions): KeptLoad {
  const settings = settingsInForce(options);
  return { ...setAmong(LOAD_SETTINGS, settings), faults: options.plan?.faults.length };
}

/** As the configuration writes it, without what adds no load. */
export function writtenLoad(load: KeptLoad): Record<string, string | number> {
  const settings = LOAD_SETTINGS.filter((name) => load[name] && load[name] !== 'off').map(
    (name) => {
      const text = printed(name, load[name]);
      return [SETTINGS[name].flag, /^\d+$/.test(text) ? Number(text) : text];
    },
  );
  return { ...Object.fromEntries(settings), ...(load.faults && { faults: load.faults }) };
}

/** Why a run is unknown; undefined if it has at least the kept load. */
export function describeMissingLoad(kept: KeptLoad, actual: KeptLoad): string | undefined {
  const isLess = (name: (typeof LOAD_SETTINGS)[number]): boolean => {
    const [then, now] = [kept[name], actual[name]];
    if (typeof then === 'number') return Number(now ?? 0) < then;
    return then !== undefined && printed(name, then) !== printed(name, now);
  };
  const { faults = 0 } = kept;
  const missing = [
    ...((actual.faults ?? 0) < faults ? [`its plan of ${counted(faults, 'fault')}`] : []),
    ...LOAD_SETTINGS.filter(isLess).map(
      (name) => `${SETTINGS[name].flag}: ${printed(name, kept[name])}`,
    ),
  ];
  if (missing.length === 0) return undefined;
  return `the run does less than the one that was kept: restore ${missing.join(', ')}`;
}
