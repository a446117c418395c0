/** The figures of a store's soaks over the nights, and the nights that are clearly worse. */
import { basename } from 'node:path';
import { groupBy } from '../../base/group-by.ts';
import { ifPossible } from '../../base/if-possible.ts';
import { type ComparedResult, compareResults } from '../../reports/comparison/compare.ts';
import { typicalFigures } from '../../reports/comparison/compare-figures.ts';
import type { ResultComparison } from '../../reports/model/comparison.ts';
import type { NightlyTrend, TrendNight } from '../../reports/model/store-index.ts';
import { comparedSoak, loadKeyOf } from './compared-soak.ts';
import { readFigures } from './soak-figures.ts';
import { SoakFolder } from './soak-folder.ts';
import { readSummary } from './soak-history.ts';

const NIGHTS_SHOWN = 30;
/** A lucky night must not make the next one look bad. */
const NIGHTS_COMPARED = 3;
/** The most frequent figures, beside those that were worse on some night. */
const FIGURES_SHOWN = 12;

interface Night {
  readonly folder: SoakFolder;
  readonly result: ComparedResult;
  readonly title: string;
  readonly version: string;
}

/**
 * One trend for each load that was soaked more than once, the latest first.
 *
 * @param linkOf is given the comparison of a worse night with the night before
 */
export function readTrends(
  out: string,
  linkOf: (comparison: ResultComparison) => string,
): NightlyTrend[] {
  const soaks = SoakFolder.all(out)
    .flatMap((path) => ifPossible(() => SoakFolder.open(path)) ?? [])
    .filter(({ record }) => record.shard === undefined)
    .sort((a, b) => Date.parse(b.record.startedAt) - Date.parse(a.record.startedAt));
  return [...groupBy(soaks, ({ record }) => ifPossible(() => loadKeyOf(record.plan)) ?? '')]
    .filter(([key, same]) => key !== '' && same.length > 1)
    .map(([, same]) => same.slice(0, NIGHTS_SHOWN + NIGHTS_COMPARED).flatMap(readNight))
    .filter((nights) => nights.length > 1)
    .map((nights) => trendOf(nights.reverse(), linkOf));
}

function readNight(folder: SoakFolder): Night[] {
  const runs = readFigures(folder);
  const report = runs?.length ? readSummary(folder) : undefined;
  if (!runs || !report) return [];
  const result = comparedSoak(folder, report, runs);
  return [{ folder, result, title: report.case, version: report.target }];
}

/** @param all oldest first */
function trendOf(
  all: readonly Night[],
  linkOf: (comparison: ResultComparison) => string,
): NightlyTrend {
  const shown = all.slice(-NIGHTS_SHOWN);
  const nights = shown.map((night): TrendNight => {
    const { path, record } = night.folder;
    const { commit } = record.versions;
    const at = all.indexOf(night);
    const before = all.slice(Math.max(0, at - NIGHTS_COMPARED), at);
    return {
      name: basename(path),
      startedAt: record.startedAt,
      version: night.version,
      ...(commit !== undefined && { commit }),
      ...standingOf(night, before.reverse(), linkOf),
    };
  });
  const worse = new Set(nights.flatMap((night) => night.worse?.figures ?? []).map(nameOf));
  const values = shown.map(({ result }) => typicalFigures(result.runs));
  const figures = [...groupBy(values.toReversed().flat(), nameOf).values()]
    .filter(([{ name }], nth) => nth < FIGURES_SHOWN || worse.has(name))
    .map(([{ name, unit }]) => ({
      name,
      unit,
      values: values.map((own) => own.find((one) => one.name === name)?.value ?? null),
    }));
  return { title: shown.at(-1)?.title ?? '', nights, figures };
}

/** A figure is clearly worse if it is worse than on each of the nights before. */
function standingOf(
  night: Night,
  [previous, ...earlier]: readonly Night[],
  linkOf: (comparison: ResultComparison) => string,
): Pick<TrendNight, 'worse' | 'wasCompared'> {
  if (previous === undefined) return { wasCompared: false };
  const comparison = compareResults(previous.result, night.result);
  let figures = comparison.figures.filter(({ result }) => result === 'worse');
  for (const { result: other } of earlier) {
    if (figures.length === 0) break;
    const unchanged = compareResults(other, night.result).figures.filter(
      ({ result }) => result === 'no clear difference' || result === 'better',
    );
    figures = figures.filter(({ name }) => !unchanged.some((one) => one.name === name));
  }
  const undecided: readonly string[] = ['too few samples', 'incomparable'];
  return {
    wasCompared: comparison.figures.some(({ result }) => !undecided.includes(result)),
    ...(figures.length > 0 && { worse: { figures, link: linkOf(comparison) } }),
  };
}

function nameOf({ name }: { readonly name: string }): string {
  return name;
}
