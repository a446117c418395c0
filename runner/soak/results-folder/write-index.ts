import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { renderAddedRun, renderStoreHtml } from '../../../reports/html/html.ts';
import { linkTo } from '../../../reports/html/link.ts';
import type { ResultComparison } from '../../../reports/model/comparison.ts';
import { comparisonPage, comparisonPath, savedComparisons } from '../../compare/comparison-page.ts';
import { appendOwn, claim, replaceFile } from '../../store/claim/own-files.ts';
import { makeFolder } from '../../store/make-folder.ts';
import { FILES, runsIn } from '../../store/run-folder.ts';
import { StoreError } from '../../store/store-error.ts';
import { INDEX, SOAK_FILES, SoakFolder } from '../folder/soak-folder.ts';
import { readTrends } from '../nights/trends.ts';
import { acceptsRows } from '../read/index-page.ts';
import { indexRun, readStore } from './read-store.ts';

/**
 * Writes the index page of a store, including soaks outside it. A rendering error is only a
 * warning, because the page can be rebuilt from the folders. A write error is thrown.
 */
export function writeIndex(
  out: string,
  soaks: readonly string[],
  notify: (text: string) => void,
): void {
  const path = join(out, INDEX);
  claim(path);
  const [runsBefore, soaksBefore] = [runStates(out), soakStates(out)];
  let text: string;
  try {
    const trends = readTrends(out, (comparison) => writeComparison(out, comparison));
    text = renderStoreHtml({
      ...readStore(out, soaks),
      trends,
      comparisons: savedComparisons(out),
    });
  } catch (error) {
    notify(
      `${path} could not be written: ${error instanceof Error ? error.message : String(error)}`,
    );
    return;
  }
  StoreError.guard(out, () => makeFolder(out));
  replaceFile(path, text);
  // Other processes may have added rows to the old page while this one was rendered.
  if (soakStates(out) !== soaksBefore) writeIndex(out, soaks, notify);
  else {
    const changed = [...runStates(out)].filter(([run, state]) => runsBefore.get(run) !== state);
    for (const [run] of changed) append(out, run);
  }
}

/** Returns the link to its page. */
function writeComparison(out: string, comparison: ResultComparison): string {
  const path = comparisonPath(out, comparison);
  StoreError.guard(path, () => makeFolder(dirname(path)));
  replaceFile(path, comparisonPage(path, { comparison }));
  return linkTo(path, out);
}

/** For each run, a value that changes when it finishes and when it gets its page. */
function runStates(out: string): Map<string, string> {
  const stateOf = (run: string): string =>
    `${sizeOf(join(run, FILES.run))} ${existsSync(join(run, FILES.html))}`;
  return new Map(runsIn(out).map((run) => [run, stateOf(run)]));
}

/** A value that changes when a soak begins or ends. */
function soakStates(out: string): string {
  return SoakFolder.all(out)
    .map((soak) => sizeOf(join(soak, SOAK_FILES.summary)))
    .join();
}

function sizeOf(file: string): number {
  return statSync(file, { throwIfNoEntry: false })?.size ?? 0;
}

/** The page shows the last row of a run. */
function append(out: string, run: string): void {
  const page = appendOwn(join(out, INDEX));
  page.append(indexRun(out, run, '').map(renderAddedRun).join(''));
  page.close();
}

/** The page of a run links to the index only if that exists, so the first run writes it early. */
export function startIndex(out: string): void {
  // `addToIndex` reports the same errors once the run has its page.
  if (!existsSync(join(out, INDEX))) addToIndex(out, '', () => {});
}

/**
 * Appends a finished run to the index page, in constant time. If no page can take it, the whole
 * page is written. A write error is only a warning: the run has its verdict.
 */
export function addToIndex(out: string, run: string, notify: (text: string) => void): void {
  const path = join(out, INDEX);
  try {
    claim(path);
    if (existsSync(path) && acceptsRows(path)) append(out, run);
    else writeIndex(out, [], notify);
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    notify(error.message);
  }
}
