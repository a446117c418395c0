import { CASES, kindNamed, OPTIONS_OF_DEFINED } from '../../cases/index.ts';
import { isForeign } from './case-name.ts';
import { CASE_SETTINGS } from './setting-groups.ts';
import { unknownName } from './suggest.ts';

/** Names of the options that a case takes. Throws a `UsageError` for a case that does not exist. */
export function settingsOfCase(name: string): (typeof CASE_SETTINGS)[number][] {
  const takes = isForeign(name) ? OPTIONS_OF_DEFINED : kindNamed(name)?.takes;
  if (takes === undefined) throw unknownName('case', name, Object.keys(CASES));
  return CASE_SETTINGS.filter((setting) => takes.some((each) => each === setting));
}
