import { counted } from '../../base/counted.ts';
import { type CheckCollector, checkRule } from '../check.ts';
import type { CheckResult } from '../checker.ts';
import { quotaEnding } from '../errors/errors.ts';
import type { Op } from '../history.ts';
import { isPartlyDecided } from './contract-checker.ts';
import { EXECUTION, type ExecutionRecord, isBreaching } from './execution.ts';
import { SCRIPT_COUNTS, type ScriptProgress, ScriptTotals } from './script-counts.ts';

/** The operation of a statement that failed without pressure, or whose preparation failed. */
export const SKIPPED = 'skipped';

/** The operation with which the search stops, to spare a server that it cannot restart. */
export const EXHAUSTED = 'exhausted';

/** From this many statements on, a search has had the time to exceed a quota. */
const ENOUGH_STATEMENTS = 10;

/** Checks that a search has searched. Its executions go to `checker/contract/`. */
export class SearchLog {
  private statements = 0;
  private underPressure = 0;
  private partlyDecided = 0;
  private breaches = 0;
  private skipped = 0;
  /** Skipped statements that neither a fault nor a memory limit explains. */
  private rejected = 0;
  private latestError = '';
  private readonly scripts = new ScriptTotals();
  private exhaustion: string | undefined = undefined;

  /** @param isWholeCase whether the run does nothing else, so that even a short one must breach */
  constructor(private readonly isWholeCase: boolean) {}

  get isEmpty(): boolean {
    return this.statements + this.skipped === 0;
  }

  observe({ f, value, error = '' }: Op): void {
    if (f === EXHAUSTED) this.exhaustion = error;
    if (f === SCRIPT_COUNTS) this.scripts.add(value as ScriptProgress);
    if (f === EXECUTION) this.executed(value as ExecutionRecord);
    if (f !== SKIPPED) return;
    this.skipped++;
    this.latestError = `; the latest error was: ${error}`;
    const { excuse } = value as ExecutionRecord;
    if (excuse === undefined && quotaEnding(error, false) === undefined) this.rejected++;
  }

  result(): CheckResult {
    return checkRule('memory.searched', (collector) => this.check(collector));
  }

  private executed(record: ExecutionRecord): void {
    if (isBreaching(record)) this.breaches++;
    if (record.result === 'reference') this.statements++;
    else {
      this.underPressure++;
      if (isPartlyDecided(record)) this.partlyDecided++;
    }
  }

  private check(collector: CheckCollector): number {
    const { statements, rejected, breaches, latestError } = this;
    collector.skipped['memory.searched'] += this.skipped;
    const executions = counted(this.underPressure, 'execution');
    const undecided = `${this.partlyDecided} of ${executions}`;
    collector.note = `${undecided} under pressure could not be checked against every rule`;
    const untested = this.whyScriptsUntested();
    if (this.exhaustion !== undefined) {
      collector.inconclusive(`the search ended early, because ${this.exhaustion}: restart it`);
    } else if (untested !== undefined) {
      collector.inconclusive(untested);
    } else if (this.scripts.isBreachOptional) {
      return this.underPressure;
    } else if (breaches === 0 && (this.isWholeCase || statements >= ENOUGH_STATEMENTS)) {
      collector.inconclusive(`no statement was seen to exceed its quota${latestError}`);
    } else if (!this.scripts.counts.named && rejected >= Math.max(ENOUGH_STATEMENTS, statements)) {
      const share = `${rejected} of ${counted(statements + rejected, 'statement')}`;
      collector.inconclusive(`${share} of the search failed without pressure${latestError}`);
    }
    return breaches;
  }

  private whyScriptsUntested(): string | undefined {
    const { counts, missing, untested } = this.scripts;
    const { given, named, whole = 0, endedByDefect = 0, statements = 0 } = counts;
    if (named !== undefined && missing !== undefined)
      return `a script could not create or fill its tables: ${missing}`;
    if (named !== undefined && untested !== undefined) return untested;
    if (named !== undefined && whole + endedByDefect < named)
      return `${named - whole} of ${counted(named, 'script')} did not run to the end: raise --run-time`;
    if (given === undefined || statements > 0) return undefined;
    return 'no statement of the scripts ran under pressure';
  }
}
