import type { Op } from '../../checker/history.ts';
import { indicesToEmbed, shortened } from '../../reports/drawing/operations/excerpt.ts';
import type { HistoryExcerpt } from '../../reports/model/history-excerpt.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import { historyLines } from '../store/history-lines.ts';

/** The operations that the page of a run embeds; undefined if its folder has none. */
export function excerptOf(folder: string, report: RunReport): HistoryExcerpt | undefined {
  const operations: Op[] = [];
  let isWhole = false;
  try {
    isWhole = historyLines(folder, indicesToEmbed(report), (line) =>
      operations.push(shortened(JSON.parse(line) as Op)),
    );
  } catch {
    // A damaged history must not cost the page, which then says that it has only a part.
  }
  return operations.length === 0 ? undefined : { operations, isWhole };
}
