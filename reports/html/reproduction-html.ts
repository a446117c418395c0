import type { ReproductionPageData } from '../drawing/page-data.ts';
import { renderReproduction } from '../text/reproduce-text.ts';
import { outcomeOf } from '../wording/reproduction-outcome.ts';
import { fillPage, readTemplate } from './template.ts';

/**
 * A reproduction as one HTML file: the same views of each version, side by side. Tests pass their
 * own `template`.
 */
export function renderReproductionHtml(
  data: ReproductionPageData,
  template = readTemplate('reproduction'),
): string {
  const { report } = data;
  const { words: outcome } = outcomeOf(report);
  return fillPage(template, {
    title: `${outcome} · TiDB issue ${report.issue} · seed ${report.seed} · Wavetank`,
    plain: renderReproduction(report, { colour: false, verbose: true }),
    data,
  });
}
