import { CASES, type CaseRequest, kindNamed, OPTIONS_OF_DEFINED } from '../../cases/index.ts';
import { isForeign } from './case-name.ts';
import { unknownName } from './suggest.ts';

/** Settings of cases; `cases/index.ts` lists which of them each case accepts. */
export const CASE_SETTINGS = [
  'rows',
  'accounts',
  'ledgerAgeUs',
  'concurrency',
  'intervalUs',
  'onCancel',
  'txnMode',
  'txnStyles',
  'tableFeatures',
  'primaryKey',
  'verifyFrom',
  'memoryMix',
  'quotaProbe',
  'serverLimitProbe',
  'search',
  'scripts',
  'isolation',
  'readLock',
  'followerRead',
  'keyCount',
  'maxTxnLength',
  'maxWritesPerKey',
  'transfersPerSecond',
  'thinkUs',
] as const satisfies readonly (keyof CaseRequest['caseOverrides'])[];

/** Names of the options that a case takes. Throws a `UsageError` for a case that does not exist. */
export function settingsOfCase(name: string): (typeof CASE_SETTINGS)[number][] {
  const takes = isForeign(name) ? OPTIONS_OF_DEFINED : kindNamed(name)?.takes;
  if (takes === undefined) throw unknownName('case', name, Object.keys(CASES));
  return CASE_SETTINGS.filter((setting) => takes.some((each) => each === setting));
}
