/** Finds the settings that another setting keeps from acting. The table declares these pairs. */

import { UsageError } from '../../base/usage-error.ts';
import { SETTING_LIST, type SettingName, type Settings } from './settings.ts';

/**
 * The named settings that cannot act, each with a sentence that has the reason and the remedy.
 * Throws a `UsageError` for a pair that would raise a false alarm.
 *
 * @param all the named settings together with the defaults
 */
export function conflictsAmong(named: Settings, all: Settings): Map<SettingName, string> {
  const isSet = ([flag, value]: [string, unknown]): boolean =>
    SETTING_LIST.some(([name, row]) => row.flag === flag && String(all[name]) === String(value));
  const found = new Map<SettingName, string>();
  for (const [name, { flag, scalar, conflicts = [] }] of SETTING_LIST) {
    const asked = [named[name]].flat().map(String);
    // The list `all` asks for whatever is possible.
    if (asked.length === scalar.words?.length) continue;
    for (const conflict of conflicts) {
      const value = conflict.values.find((each) => asked.includes(each));
      const other = Object.entries(conflict.with).find(isSet);
      if (value === undefined || other === undefined) continue;
      const pair = `--${flag}=${value} cannot act with --${other.join('=')}`;
      const sentence = `${pair}, because ${conflict.reason}: change one of them`;
      if (conflict.isRefused) throw new UsageError(sentence);
      found.set(name, sentence);
    }
  }
  return found;
}
