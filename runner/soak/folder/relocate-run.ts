import { existsSync, readFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { PROGRAM_NAME, quoted, SHELL_WORD, unquoted } from '../../../base/format-command.ts';
import { ifPossible } from '../../../base/if-possible.ts';
import { escapeHtml, pack } from '../../../reports/html/template.ts';
import { isEdited, isForeign, replaceFile } from '../../store/claim/own-files.ts';
import type { RunRecord } from '../../store/read/record.ts';
import { FILES, RunFolder } from '../../store/run-folder.ts';
import { readShrinkReport, writeShrinkReport } from '../../store/shrunk-files.ts';

/** Old path to new path. */
export type Renames = ReadonlyMap<string, string>;

/** The compressed data of an HTML report, and the text shown without JavaScript. */
const PAGE_DATA = /(?<=<script type="text\/plain" id="data">)[^<]*/;
const PAGE_TEXT = /<noscript>.*?<\/noscript>/s;

/**
 * Rewrites the paths in a run that was copied from a shard or a queue worker, so that the commands
 * in its reports work where it is now.
 *
 * @param sources paths of the user's own case and nemeses, there and here
 */
export function relocateRun(path: string, sources: Renames): void {
  const folder = new RunFolder(path);
  const renames = new Map([...sources, ...formerPaths(folder).map((old) => [old, path] as const)]);
  const rewrite = (name: string, change: (text: string) => string): void => {
    const file = folder.file(name);
    if (!existsSync(file) || isForeign(file) || isEdited(file)) return;
    const text = readFileSync(file, 'utf8');
    // A damaged file keeps its paths.
    const changed = ifPossible(() => change(text)) ?? text;
    if (changed !== text) replaceFile(file, changed);
  };
  const inJson = (text: string): string => {
    const value = parseJson(text);
    return value === undefined ? text : `${JSON.stringify(renamePaths(value, renames), null, 2)}\n`;
  };
  const escaped = new Map([...renames].map(([from, to]) => [escapeHtml(from), escapeHtml(to)]));
  const inMarkup = (text: string): string => replacePaths(text, escaped);
  const inPageData = (packed: string): string => {
    const json = gunzipSync(new Uint8Array(Buffer.from(packed, 'base64'))).toString('utf8');
    return pack(renamePaths(JSON.parse(json), renames));
  };
  rewrite(FILES.run, inJson);
  rewrite(FILES.report, inJson);
  rewrite(FILES.junit, inMarkup);
  rewrite(FILES.html, (page) => page.replace(PAGE_DATA, inPageData).replace(PAGE_TEXT, inMarkup));
  const shrunk = ifPossible(() => readShrinkReport(path));
  if (shrunk !== undefined) {
    const moved = renamePaths(shrunk, renames);
    writeShrinkReport(moved);
    rewrite(relative(path, moved.config), (config) => replacePaths(config, sources));
  }
}

/** A copy of a JSON value with the paths in all its strings renamed. */
export function renamePaths<T>(value: T, renames: Renames): T {
  if (renames.size === 0) return value;
  return JSON.parse(JSON.stringify(value), (_, item: unknown) => {
    if (typeof item !== 'string') return item;
    if (!item.startsWith(`${PROGRAM_NAME} `)) return replacePaths(item, renames);
    // The new path may need quotes that the old one did not.
    return item.replace(SHELL_WORD, (word) => {
      const bare = unquoted(word);
      const renamed = replacePaths(bare, renames);
      return renamed === bare ? word : quoted(renamed);
    });
  }) as T;
}

/** The paths by which the run's own files refer to its folder. */
function formerPaths(folder: RunFolder): string[] {
  const file = folder.file(FILES.run);
  const record = existsSync(file) ? parseJson(readFileSync(file, 'utf8')) : undefined;
  const runDir = (record as Partial<RunRecord> | undefined)?.summary?.runDir;
  const shrunk = ifPossible(() => readShrinkReport(folder.path));
  const paths = [runDir, shrunk?.run, shrunk && dirname(dirname(shrunk.plan))];
  return paths.filter((path): path is string => path !== undefined && path !== '');
}

/** One pass, longest path first: a relative path is usually the end of an absolute one. */
function replacePaths(text: string, renames: Renames): string {
  if (renames.size === 0) return text;
  const patterns = [...renames.keys()]
    .sort((a, b) => b.length - a.length)
    .map((path) => path.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  return text.replace(new RegExp(patterns.join('|'), 'g'), (path) => renames.get(path) ?? path);
}

/** Undefined for a file that a killed worker left incomplete. */
function parseJson(text: string): unknown {
  return ifPossible((): unknown => JSON.parse(text));
}
