import type { ComparisonPageData } from '../comparison/comparison-data.ts';
import { describeComparison } from '../comparison/comparison-words.ts';
import { renderComparisonText } from '../text/comparison-text.ts';
import { fillPage, readTemplate } from './template.ts';

export function renderComparisonHtml(data: ComparisonPageData): string {
  const { comparison } = data;
  return fillPage(readTemplate('comparison'), {
    title: `${describeComparison(comparison)} · two ${comparison.kind}s · Wavetank`,
    plain: renderComparisonText(comparison, { colour: false, verbose: true }),
    data,
  });
}
