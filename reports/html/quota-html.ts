import type { QuotaReport } from '../model/quota-sweep.ts';
import { renderQuotaText } from '../text/quota-text.ts';
import { fillPage, readTemplate } from './template.ts';

/** The sweeps of a query as one HTML file. */
export function renderQuotaHtml(report: QuotaReport): string {
  return fillPage(readTemplate('quota'), {
    title: `${report.verdict} · quota · ${report.file} · Wavetank`,
    plain: renderQuotaText(report, { colour: false }),
    data: report,
  });
}
