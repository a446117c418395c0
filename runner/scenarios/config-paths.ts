/** A path in a configuration is relative to that file, wherever the command is run. */

import { dirname, isAbsolute, join } from 'node:path';
import { isCodeFile } from '../settings/case-name.ts';
import { FILE_PREFIX } from '../settings/servers-target.ts';
import type { SettingName, Settings } from '../settings/settings.ts';
import { isVersionOfTiup } from '../settings/tidb-version.ts';

const ALWAYS = (): boolean => true;

/** The settings that can name a file, and which of their values do. */
const IS_PATH: Partial<Record<SettingName, (value: string) => boolean>> = {
  nemeses: isCodeFile,
  base: (value) => !isVersionOfTiup(value),
  passwordFile: ALWAYS,
  logFiles: ALWAYS,
  tmpStoragePaths: ALWAYS,
  out: ALWAYS,
  scripts: (value) => value !== 'none',
};

/** The path from the working directory. */
export function besideFile(file: string, path: string): string {
  const folder = dirname(file);
  return isAbsolute(path) || folder === '.' ? path : join(folder, path);
}

export function caseBeside(file: string, name: string): string {
  return isCodeFile(name) ? besideFile(file, name) : name;
}

export function settingsBeside(file: string, settings: Settings): Settings {
  const entries = Object.entries(settings).map(([name, value]) => {
    const isPath = IS_PATH[name as SettingName];
    if (isPath === undefined) return [name, value];
    const moved = (one: string): string => (isPath(one) ? besideFile(file, one) : one);
    return [name, Array.isArray(value) ? value.map(moved) : moved(String(value))];
  });
  const servers = settings.target?.startsWith(FILE_PREFIX) && settings.target;
  const target = servers && FILE_PREFIX + besideFile(file, servers.slice(FILE_PREFIX.length));
  return { ...Object.fromEntries(entries), ...(target && { target }) };
}
