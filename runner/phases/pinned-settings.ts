import { TMP_STORAGE_QUOTA } from '../../cases/memory/server-access.ts';
import { type RunOptions, systemVariables } from '../settings/options.ts';

/** The variables and configuration keys that the user has set, and a search must not vary. */
export function pinnedSettings(memory: RunOptions['memory']): Set<string> {
  const names = new Set(systemVariables(memory).map(([name]) => name));
  if (memory.tmpStorageQuotaBytes !== undefined) names.add(TMP_STORAGE_QUOTA);
  return names;
}
