/** The names of the settings that declare each group. */

import type { Group } from './setting.ts';
import { SETTING_LIST, type SETTINGS, type SettingName } from './settings.ts';

type NameIn<Of extends Group> = {
  [Name in SettingName]: (typeof SETTINGS)[Name] extends { group: Of } ? Name : never;
}[SettingName];

function namesOf<Of extends Group>(...groups: Of[]): readonly NameIn<Of>[] {
  const rows = SETTING_LIST.filter(([, { group }]) => groups.some((each) => each === group));
  return rows.map(([name]) => name as NameIn<Of>);
}

export const NODE_COUNTS = namesOf('nodes');
export const MEMORY_SETTINGS = namesOf('memory');
export const COMMIT_SETTINGS = namesOf('commit');
export const BACKGROUND_SETTINGS = namesOf('background');
export const EVIDENCE_SETTINGS = namesOf('evidence');
export const CASE_SETTINGS = namesOf('case');

/** A run on real servers saves these to reach them again. */
export const TARGET_SETTINGS = namesOf('servers', 'evidence');
