/**
 * What a result needs besides passing checks: the situations of `require`, and a fault of each
 * nemesis that the user has named. Runs, soaks and scenarios are unknown without them.
 */

import { type Counters, totalOf } from '../../checker/counters.ts';
import type { FaultCounters } from '../../checker/rows/faults.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { isStepName } from '../../nemesis/step-name.ts';
import type { SituationAdvice } from '../../reports/summary/situations.ts';
import { provocationAsFlags } from '../../reports/summary/situations.ts';
import { joined } from '../../reports/terminal/terminal.ts';
import {
  type Provocation,
  SITUATION_NAMES,
  SITUATIONS,
  type SituationCounts,
  type SituationName,
} from '../../rules/situations.ts';
import { WRITTEN_FAULTS } from '../settings/named-faults.ts';
import { type AdvisedRun, provocationFor } from '../settings/provocation.ts';

/** Why a result lacks required situations, with advice; undefined if all of them arose. */
export function describeMissingSituations(
  required: readonly SituationName[],
  counts: SituationCounts,
  run: AdvisedRun,
  format: (provoke: Provocation) => string = provocationAsFlags,
): string | undefined {
  const each = required
    .filter((name) => !counts[name])
    .map((name) => {
      const needs = format(provocationFor(name, run)) || MORE_TIME;
      return `${name} (${SITUATIONS[name].text}), which needs ${needs}`;
    });
  return each.length === 0 ? undefined : `required, but never arose: ${each.join('; ')}`;
}

/**
 * Why a result lacks faults that the user has named; undefined if each nemesis and step acted.
 *
 * @param faults those of a single run, which say why they had no effect
 */
export function describeIdleNemeses(
  required: readonly string[],
  { faults: counters }: Counters,
  faults: readonly FaultRecord[] = [],
): string | undefined {
  const { byNemesis = {}, byStep = {} } = (counters ?? {}) as Partial<FaultCounters>;
  const lines = required.map((name) => {
    if (name === WRITTEN_FAULTS) return totalOf(byNemesis) === 0 && IDLE_PLAN;
    const { note } =
      faults.find((one) => [one.nemesis, one.step].includes(name) && one.note !== '') ?? {};
    if (isStepName(name)) return !byStep[name] && `${name} never acted: ${note ?? IDLE_STEP}`;
    // The row of the faults has the advice that follows the reason.
    return !byNemesis[name] && `${name} never acted: ${note?.split(': ')[0] ?? IDLE_NEMESIS}`;
  });
  return joined(lines, '; ') || undefined;
}

/**
 * How to provoke each situation that did not arise. It names only settings that are missing.
 *
 * @param runs the run, or each combination of a soak; the one that lacks the least is advised
 */
export function adviceFor(counts: SituationCounts, runs: readonly AdvisedRun[]): SituationAdvice {
  const entries = SITUATION_NAMES.filter((name) => counts[name] === 0).map((name) => {
    const [least = {}] = runs
      .map((run) => provocationFor(name, run))
      .sort((a, b) => Object.keys(a).length - Object.keys(b).length);
    return [name, `needs ${provocationAsFlags(least) || MORE_TIME}`];
  });
  return Object.fromEntries(entries);
}

const MORE_TIME = 'more time or other seeds';
const IDLE_NEMESIS = 'give it more time or more nodes, or leave it out';
const IDLE_STEP = 'change its times or its event, or remove it';
const IDLE_PLAN = 'no fault of the plan acted: change its times, or the events that it waits for';
