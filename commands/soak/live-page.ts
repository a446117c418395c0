import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { SoakSoFar } from '../../runner/soak/execution/soak.ts';
import { INDEX, SOAK_FILES } from '../../runner/soak/folder/soak-folder.ts';
import { historyBefore, type SoakHistory } from '../../runner/soak/summary/soak-history.ts';
import { composeSoakReport } from '../../runner/soak/summary/soak-report.ts';
import { isForeign } from '../../runner/store/claim/own-files.ts';
import type { EndedSoak } from './report-soak.ts';
import { renderSoakPage } from './soak-page.ts';

/** Time between two updates; wall ms. The page looks abandoned after two minutes. */
const INTERVAL = { leastMs: 5000, mostMs: 60_000 };
/** With many results an update takes long, so the pause is at least this many times as long. */
const PAUSE_FACTOR = 20;

/** The soak whose page is kept up to date. */
export type LiveSoak = Omit<EndedSoak, 'end'>;

/** Rewrites the page of a running soak until the returned function is called. */
export function keepPageUpdated(
  soak: LiveSoak,
  soFar: () => SoakSoFar,
  warn: (text: string) => void,
): () => void {
  const history = historyBefore(soak.out, soak.folder);
  let timer: NodeJS.Timeout | undefined;
  let hasWarned = false;
  const update = (): void => {
    const startedMs = performance.now();
    try {
      writePage(soak, soFar(), history);
    } catch (error) {
      // The results do not depend on the page.
      if (!hasWarned) warn(error instanceof Error ? error.message : String(error));
      hasWarned = true;
    }
    const pauseMs = Math.min(INTERVAL.mostMs, PAUSE_FACTOR * (performance.now() - startedMs));
    timer = setTimeout(update, Math.max(INTERVAL.leastMs, pauseMs)).unref();
  };
  update();
  return () => clearTimeout(timer);
}

function writePage(soak: LiveSoak, { running, ...end }: SoakSoFar, history: SoakHistory): void {
  const path = join(soak.out, INDEX);
  const index = existsSync(path) && !isForeign(path) ? path : '';
  // The page does not show how many seeds are left, and counting a million takes long.
  const report = composeSoakReport({
    ...soak,
    end: { ...end, ending: 'time', seedsWithoutResult: 0 },
    index,
    history,
  });
  soak.folder.write(SOAK_FILES.page, renderSoakPage(report, end.summary, running));
}
