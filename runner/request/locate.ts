/** Makes the paths in a request absolute, because workers and replays run in other folders. */
import { resolve as resolvePath } from 'node:path';
import { UsageError } from '../../base/usage-error.ts';
import { isCodeFile } from '../settings/case-name.ts';
import { isThere } from '../settings/read-text.ts';
import type { Settings } from '../settings/settings.ts';
import { isVersionOfTiup } from '../settings/tidb-version.ts';

/** The absolute path of a file that defines a case or a nemesis; other names are unchanged. */
export function locate(name: string): string {
  if (!isCodeFile(name)) return name;
  if (isThere(name)) return resolvePath(name);
  throw new UsageError(`no file ${name}`);
}

/** Settings whose nemeses and base can be found from any folder. */
export function located(settings: Settings): Settings {
  const { nemeses, base } = settings;
  return {
    ...settings,
    ...(nemeses && { nemeses: nemeses.map(locate) }),
    ...(base !== undefined && !isVersionOfTiup(base) && { base: resolvePath(base) }),
  };
}
