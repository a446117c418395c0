/**
 * Experiments that find the cause of a wrong result: its operator, and which of the triggers in its
 * statement it needs. A trigger is ruled out only if the result is wrong without it too, so a race
 * that does not recur leaves a signature too specific, but never wrong.
 *
 * The operator is the lowest one that, under EXPLAIN ANALYZE, returns another number of rows with
 * pressure than without. For the triggers, the statement is repeated without each function and
 * event.
 */
import {
  type Attribution,
  type ExecutionRecord,
  suspectsOf,
} from '../../../checker/contract/execution.ts';
import {
  evaluatesFunctions,
  FUNCTION_TRIGGERS,
  triggerOf,
  triggersOf,
} from '../../../checker/contract/triggers.ts';
import { locateByRows, narrowed } from '../../shared/pressure/row-experiment.ts';
import { ignoreFailure } from '../../shared/responses.ts';
import { ExperimentQuotas } from './experiment-quotas.ts';
import type { Pressure, ReferenceExecution, ScenarioRunner } from './scenario-runner.ts';

/** The executions of one experiment. */
const ATTEMPTS = 4;

interface Experiment {
  readonly reference: ReferenceExecution;
  readonly pressure: Pressure;
}

type Result = ExecutionRecord['result'];

export class Attributor {
  /** The wrong results of one statement are taken to have one cause. */
  private readonly known = new WeakMap<ReferenceExecution, Attribution>();

  /** @param report receives each execution of an experiment, which may violate a rule itself */
  constructor(
    private readonly runner: ScenarioRunner,
    private readonly limitUs: number,
    private readonly report: (record: ExecutionRecord) => void,
  ) {}

  /** The record, with its attribution if its result is wrong. No database error loses it. */
  async attributed(record: ExecutionRecord, failed: Experiment): Promise<ExecutionRecord> {
    if (record.result !== 'different') return record;
    let attribution = this.known.get(failed.reference) ?? {};
    if (attribution.operators === undefined)
      attribution = { ...attribution, ...(await this.locate(failed, record).catch(ignoreFailure)) };
    const spilled = suspectsOf(record);
    if (record.spilledBy?.length) attribution = narrowed(attribution, spilled);
    const suspects = attribution.operators ?? spilled;
    const ruledOut = [...(attribution.ruledOut ?? [])];
    let simplest = failed;
    let needsFunction = false;
    for (const trigger of triggersOf({ ...record, attribution }, suspects)) {
      const simpler = await this.without(trigger, simplest).catch(ignoreFailure);
      if (simpler === undefined) continue;
      const results = await this.repeat(simpler, 'different');
      if (results.includes('different')) {
        ruledOut.push(trigger);
        simplest = simpler;
      } else needsFunction ||= trigger in FUNCTION_TRIGGERS && results.includes('same');
    }
    attribution = { ...attribution, ruledOut };
    if (needsFunction && (await this.isAlwaysWrong(simplest, suspects)))
      attribution = { ...attribution, operators: suspects.filter(evaluatesFunctions) };
    this.known.set(failed.reference, attribution);
    return { ...record, attribution };
  }

  private locate(
    { reference, pressure }: Experiment,
    wrong: ExecutionRecord,
  ): Promise<Attribution | undefined> {
    const { event, eventAt } = pressure;
    const quotas = new ExperimentQuotas(pressure.quotaBytes, reference.needBytes);
    // Any other event would end the statement at a point at which it has only a part of its rows.
    const spill = event === 'forced spill' && eventAt !== undefined && { event, eventAt };
    return locateByRows(async (isPressured) => {
      const limit = isPressured ? { quotaBytes: quotas.next(), ...spill } : undefined;
      const { record, plan } = await this.runner.analyze(reference, limit);
      this.report(record);
      if (limit !== undefined) quotas.observe(limit.quotaBytes, record.ending);
      // Another quota may make another operator spill, whose own defect would then be blamed.
      const hasOtherSpill = record.spilledBy?.some((name) => !wrong.spilledBy?.includes(name));
      if (limit && limit.quotaBytes !== pressure.quotaBytes && hasOtherSpill) return undefined;
      return plan && { plan, spilledBy: record.spilledBy };
    });
  }

  /**
   * If a result is always wrong with a function and never without, the operator that evaluates it
   * is the cause. False without a further experiment if that would clear no suspect.
   */
  private async isAlwaysWrong(failed: Experiment, suspects: readonly string[]): Promise<boolean> {
    if (suspects.every(evaluatesFunctions)) return false;
    const results = await this.repeat(failed, 'same');
    return results.includes('different') && !results.includes('same');
  }

  /** The results of up to `ATTEMPTS` executions, which end at the decisive one or at an error. */
  private async repeat({ reference, pressure }: Experiment, decisive: Result): Promise<Result[]> {
    const results: Result[] = [];
    while (results.length < ATTEMPTS && !results.includes(decisive)) {
      const executed = await this.runner.execute(reference, pressure).catch(ignoreFailure);
      if (executed === undefined) break;
      // Its wrong result counts as that of the original execution.
      const { result, ...record } = executed.record;
      this.report(record);
      results.push(result);
    }
    return results;
  }

  /** Undefined for a setting of the server, which only a restart would change. */
  private async without(trigger: string, failed: Experiment): Promise<Experiment | undefined> {
    const { reference, pressure } = failed;
    const { event, eventAt: _, ...withoutEvent } = pressure;
    if (trigger === triggerOf(event)) return { reference, pressure: withoutEvent };
    const family = FUNCTION_TRIGGERS[trigger];
    if (family === undefined) return undefined;
    const scenario = { ...reference.scenario, sql: withCountFor(family, reference.scenario.sql) };
    const plainer = await this.runner.reference(await this.runner.explain(scenario), this.limitUs);
    this.report(plainer.record);
    if (plainer.observed.result === undefined) return undefined;
    const quotaBytes = Math.ceil((pressure.quotaBytes * plainer.needBytes) / reference.needBytes);
    return { reference: plainer, pressure: { ...pressure, quotaBytes } };
  }
}

/** Replaces each call of some aggregate functions by `COUNT(*)`. */
function withCountFor(functions: RegExp, sql: string): string {
  const call = [...sql.matchAll(/(\w+)\(/g)].find(([, name = '']) => functions.test(name));
  if (call === undefined) return sql;
  let end = call.index + call[0].length;
  for (let depth = 1; depth > 0 && end < sql.length; end++)
    depth += Number(sql[end] === '(') - Number(sql[end] === ')');
  return `${sql.slice(0, call.index)}COUNT(*)${withCountFor(functions, sql.slice(end))}`;
}
