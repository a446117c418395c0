/** The figures of a store's soaks over the nights, and the nights that are clearly worse. */

import { basename } from 'node:path';
import { cached } from '../../../base/cached.ts';
import { groupBy } from '../../../base/group-by.ts';
import { ifPossible } from '../../../base/if-possible.ts';
import { COMPARED_FIGURES } from '../../../checker/figures/compared.ts';
import type { ComparedResult } from '../../../reports/comparison/compare.ts';
import type { SampledRun } from '../../../reports/comparison/sampled-run.ts';
import { typicalFigures } from '../../../reports/comparison/typical-value.ts';
import type { ResultComparison } from '../../../reports/model/comparison.ts';
import type { NightlyTrend, TrendNight } from '../../../reports/model/store-index.ts';
import { SoakFolder } from '../folder/soak-folder.ts';
import { type Entry, entriesOf, labelOfEntry } from '../scenarios/planned.ts';
import { readSoakState } from '../state/soak-state.ts';
import type { SoakReport } from '../summary/soak-report.ts';
import { comparedSoak, loadKeyOf, resultOf } from './compared-soak.ts';
import { NIGHTS_COMPARED, standingOf } from './night-standing.ts';
import { isSampleOf, readFigures } from './soak-figures.ts';

const NIGHTS_SHOWN = 30;

interface Night {
  readonly folder: SoakFolder;
  readonly result: ComparedResult;
  readonly title: string;
  readonly version: string;
  readonly scenario: string | undefined;
}

/** A soak without scenarios, or one combination of a soak. */
interface Sampled {
  readonly folder: SoakFolder;
  readonly entry?: Entry;
}

interface Figures {
  readonly runs: readonly SampledRun[] | undefined;
  readonly report: SoakReport | undefined;
}

/**
 * One trend for each combination, and each other load, that was soaked more than once; the latest
 * first.
 *
 * @param linkOf is given the comparison that shows why a night is worse
 */
export function readTrends(
  out: string,
  linkOf: (comparison: ResultComparison) => string,
): NightlyTrend[] {
  const soaks = SoakFolder.all(out)
    .flatMap((path) => ifPossible(() => SoakFolder.open(path)) ?? [])
    .filter(({ record }) => record.shard === undefined)
    .sort((a, b) => Date.parse(b.record.startedAt) - Date.parse(a.record.startedAt));
  const sampled = soaks.flatMap((folder): Sampled[] => {
    const { plan } = folder.record;
    return plan.scenarios ? entriesOf(plan).map((entry) => ({ folder, entry })) : [{ folder }];
  });
  // The combinations of a soak share its files.
  const read = new Map<SoakFolder, Figures>();
  const figuresOf = (folder: SoakFolder): Figures => cached(read, folder, () => readFiles(folder));
  return [...groupBy(sampled, (one) => ifPossible(() => keyOf(one)) ?? '')]
    .filter(([key, same]) => key !== '' && same.length > 1)
    .map(([, same]) => same.slice(0, NIGHTS_SHOWN + NIGHTS_COMPARED))
    .map((same) => same.flatMap((one) => nightOf(one, figuresOf(one.folder))))
    .filter((nights) => nights.length > 1)
    .map((nights) => trendOf(nights.reverse(), linkOf));
}

/** A scenario whose load has changed starts a new trend. */
function keyOf({ folder, entry }: Sampled): string {
  return entry ? labelOfEntry(entry) + loadKeyOf(entry.plan) : loadKeyOf(folder.record.plan);
}

function readFiles(folder: SoakFolder): Figures {
  const runs = readFigures(folder);
  return { runs, report: runs?.length ? readSoakState(folder).report : undefined };
}

function nightOf({ folder, entry }: Sampled, { runs: all = [], report }: Figures): Night[] {
  const scenario = entry && labelOfEntry(entry);
  const runs = scenario === undefined ? all : all.filter((run) => isSampleOf(scenario, run));
  if (runs.length === 0 || !report) return [];
  const result = comparedSoak(folder, report, runs, entry);
  const version = (entry && resultOf(entry, report)?.target) || report.target;
  return [{ folder, result, title: scenario ?? report.case, version, scenario }];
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
    return {
      name: basename(path),
      startedAt: record.startedAt,
      verdict: night.result.side.verdict,
      version: night.version,
      ...(night.scenario !== undefined && { scenario: night.scenario }),
      ...(commit !== undefined && { commit }),
      ...judged(night, all, linkOf),
    };
  });
  const values = shown.map(({ result }) => typicalFigures(result.runs));
  const figures = COMPARED_FIGURES.map(({ name, unit }) => ({
    name,
    unit,
    values: values.map((own) => own.get(name) ?? null),
  })).filter((figure) => figure.values.some((value) => value !== null));
  return { title: shown.at(-1)?.title ?? '', nights, figures };
}

/**
 * Only the last night is compared with the oldest, because a regression that stays would otherwise
 * mark every later night.
 */
function judged(
  night: Night,
  all: readonly Night[],
  linkOf: (comparison: ResultComparison) => string,
): Pick<TrendNight, 'worse' | 'isDecided'> {
  const before = all.slice(0, all.indexOf(night)).map(({ result }) => result);
  const [previous, ...earlier] = before.reverse();
  if (previous === undefined) return { isDecided: false };
  const oldest = night === all.at(-1) ? all.slice(-NIGHTS_SHOWN)[0] : undefined;
  const standing = standingOf(night.result, [previous, ...earlier], oldest?.result);
  const { step, drift, isDecided, evidence } = standing;
  const since = oldest?.folder.record.startedAt ?? '';
  const figures = [...step, ...drift.map((figure) => ({ ...figure, since }))];
  return {
    isDecided,
    ...(figures.length > 0 && { worse: { figures, link: linkOf(evidence) } }),
  };
}
