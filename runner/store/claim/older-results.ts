/**
 * Releases before 0.11.0 kept no list of their files, and CI restores the summaries of a soak
 * without its list. The list of such a result is the fixed names of those releases, provided that
 * the result is in its own folder. These names never change, so they are not taken from `FILES`.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ifPossible } from '../../../base/if-possible.ts';
import { isIndexPage, startOf } from './file-start.ts';

const OF_RUN =
  /^(?:run\.json|plan\.yaml|report(?:\.json|\.html|-current\.html)|junit\.xml|checkpoints\.txt|metrics\.json|mismatch\.sql|issue\.md|expected-findings\.yaml|servers\.yaml|\.running|shrunk\/(?:plan\.yaml|config\.yaml|shrink\.json)|server-data\/.+|(?:\.replay\/)?(?:history-\d{3,}\.ndjson(?:\.gz)?|invocations\.ndjson|logs\/(?:tidb|tikv|pd)-\d+(?:\.log|-\d{3,}\.log\.gz)))$/;
const OF_SOAK =
  /^(?:soak\.(?:json|pid)|ledger\.ndjson|junit\.xml|report\.html|summary\.(?:json|figures\.json|txt))$/;
const OF_SWEEP = /^(?:report\.json|expected-findings\.yaml)$/;
const OF_FINDING = /^findings\/([^/]+)\/(?:repro\.sql|issue\.md|Repro\.java)$/;
const COMPARISON = /_[\da-f]{6}\.html$/;

/** Later pages name their generator before this policy, so a copy of one never matches. */
const OLDER_PAGE =
  /^<!doctype html>\s+<html lang="en">\s+<head>\s+<meta charset="utf-8">\s+<meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'/;

/** The files that Wavetank has written in a folder without a list, relative to that folder. */
export function olderFilesIn(folder: string): string[] {
  if (isRunFolder(folder)) return [...named(folder, OF_RUN, true), ...findingsIn(folder)];
  const has = (name: string): boolean => existsSync(join(folder, name));
  const pages = named(folder, /\.html$/).filter(
    (name) =>
      (name === 'index.html' && isIndexPage(join(folder, name))) ||
      (name === 'report.html' && has('report.json')) ||
      (basename(folder) === 'compare' && COMPARISON.test(name)),
  );
  const olderPages = pages.filter((name) => OLDER_PAGE.test(startOf(join(folder, name))));
  const isSweep =
    /"schema":\s*"wavetank\.(?:quota|reproduce)\//.test(startOf(join(folder, 'report.json'))) &&
    (olderPages.includes('report.html') || /^\d{8}T\d{6}Z-/.test(basename(folder)));
  return [
    ...olderPages,
    ...(isSweep ? [...named(folder, OF_SWEEP), ...findingsIn(folder)] : []),
    ...(isSoakFolder(folder) ? named(folder, OF_SOAK) : []),
    ...(/[/\\]runs[/\\]\d+$/.test(folder) && isSoakFolder(join(folder, '../..'))
      ? named(folder, /^worker\.log$/)
      : []),
  ];
}

/** The names that the record in a folder may have, because a retry sets the earlier attempt aside. */
export function recordedNamesOf(folder: string): string[] {
  const name = basename(folder);
  return [name, name.replace(/-attempt-\d+$/, '')];
}

function isRunFolder(folder: string): boolean {
  const isWhole = (): boolean =>
    ['plan.yaml', 'report.json', 'checkpoints.txt'].every((name) => existsSync(join(folder, name)));
  return hasOwnRecord(folder, 'run.json', 'wavetank.record/1', isWhole);
}

function isSoakFolder(folder: string): boolean {
  const hasResults = (): boolean =>
    /"schema":\s*"wavetank\.soak\//.test(startOf(join(folder, 'summary.json'))) ||
    /^\{.*"outcome":"/.test(startOf(join(folder, 'ledger.ndjson')));
  return hasOwnRecord(folder, 'soak.json', 'wavetank.soak-record/1', hasResults);
}

/**
 * Whether the folder is that of its record, and not one into which the record was copied. The text
 * is not parsed, so that a truncated record still counts.
 *
 * @param hasRest whether the rest of the result is there, as after the folder was renamed
 */
function hasOwnRecord(
  folder: string,
  file: string,
  schema: string,
  hasRest: () => boolean,
): boolean {
  const start = startOf(join(folder, file));
  const field = (key: string): string | undefined =>
    new RegExp(`"${key}":\\s*("(?:[^"\\\\]|\\\\.)*")`).exec(start)?.[1];
  if (field('schema') !== JSON.stringify(schema)) return false;
  const name = basename(folder);
  const recorded = field('folder');
  if (recorded !== undefined)
    return recordedNamesOf(folder).some((one) => recorded === JSON.stringify(one));
  const time = field('startedAt')?.replace(/["\-:]|\.\d+/g, '');
  return (time !== undefined && name.startsWith(time)) || hasRest();
}

/** Only the findings that the report names have a folder of Wavetank's. */
function findingsIn(folder: string): string[] {
  const files = named(folder, OF_FINDING, true);
  if (files.length === 0) return [];
  const report = ifPossible(() => readFileSync(join(folder, 'report.json'), 'utf8')) ?? '';
  return files.filter((name) => report.includes(`"${OF_FINDING.exec(name)?.[1]}"`));
}

function named(folder: string, pattern: RegExp, isDeep = false): string[] {
  return filesIn(folder, isDeep).filter((name) => pattern.test(name));
}

/** Links are neither listed nor followed. */
function filesIn(folder: string, isDeep: boolean): string[] {
  return (ifPossible(() => readdirSync(folder, { withFileTypes: true })) ?? []).flatMap((entry) => {
    if (!entry.isDirectory()) return entry.isSymbolicLink() ? [] : entry.name;
    const below = isDeep ? filesIn(join(folder, entry.name), true) : [];
    return below.map((name) => `${entry.name}/${name}`);
  });
}
