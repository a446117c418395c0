/** Runs a query, compares it with the model, and then with each of its variants. */

import { ER } from '../../base/error-codes.ts';
import { operatorsIn } from '../../checker/contract/operators.ts';
import { LOST_BY_SPILL } from '../../checker/contract/tidb-defects.ts';
import type { SqlCheck } from '../../checker/generated-sql/records.ts';
import { OF_STATEMENT, SERVER_DEFECTS } from '../../checker/statements/error-kinds.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { MeasuredResult, QueryPressure } from '../shared/pressure/case-query.ts';
import { isCancellation, NO_QUOTA, setQuota } from '../shared/pressure/session-quota.ts';
import { failureText, ignoreFailure, isErrorOf, numberOf } from '../shared/responses.ts';
import { startOf } from './model/expression.ts';
import { evaluate, type Rewrite, selectSql } from './model/select.ts';
import type { ModelDatabase } from './model/tables.ts';
import { combinationsOf, edgeCasesOf } from './probe.ts';
import {
  type ComparisonMode,
  comparisonOf,
  differenceOf,
  modelRows,
  serverRows,
  type TextRows,
} from './results.ts';
import type { ServerTraits } from './server.ts';
import type { QueryStep, QuotaVariant } from './step.ts';
import type { Transcript } from './transcript.ts';

/** With fewer rows in its tables and its result, no operator of a query holds enough to spill. */
const SPILLING_ROWS = 100;
const QUOTAS_TRIED = 2;
/** Assumed peak memory on a server whose statement summary is disabled. */
const ASSUMED_PEAK_BYTES = 64 * 2 ** 10;

/** MySQL and MariaDB have no quota. They spill what exceeds these buffers. */
const SMALL_BUFFERS = { tmp_table_size: 1024, sort_buffer_size: 32_768 };

const AS_WRITTEN: Rewrite = {};

export class QueryJudge {
  private readonly comparison: ComparisonMode;
  private readonly plans = new Map<Rewrite, string>();

  constructor(
    private readonly transcript: Transcript,
    private readonly server: ServerTraits,
    private readonly step: QueryStep,
  ) {
    this.comparison = comparisonOf(step.select);
  }

  /** Throws `MismatchFound`, `Undecidable` before it has sent anything, or a database error. */
  async run(database: ModelDatabase, hasUnchangedRows: boolean): Promise<void> {
    const { select, isModelled, isLarge = false, variants, probe, path = AS_WRITTEN } = this.step;
    const mayFail = !isModelled && !isLarge;
    const start = startOf(database);
    // Without a model, the evaluation still bounds the cost of the query.
    const predicted = isLarge ? [] : evaluate(select, start);
    const edges = probe === undefined ? [] : edgeCasesOf(probe, database, hasUnchangedRows);
    const meet = (how: Rewrite): void =>
      this.transcript.meet(probe ? combinationsOf(probe, edges, this.plans.get(how)) : []);
    const plain = await this.rowsOf(path, 'results', mayFail);
    if (plain === undefined) return;
    if (isModelled) this.compare('results', modelRows(predicted), plain);
    if (this.step.isAnalyzed) await this.compareRowCount(path, plain);
    for (const variant of variants) {
      if (variant.check === 'quota') {
        const maySpill = isLarge || start.evaluation.visited >= SPILLING_ROWS;
        if (maySpill && this.server.limitsMemory) await this.withLittleMemory(variant, plain);
      } else if (variant.check === 'partitions') {
        this.compare(
          'partitions',
          plain,
          await this.rowsOf(variant.rewrite, 'partitions', mayFail || variant.usesLibrary),
        );
      } else if (await this.changesPlan(variant.rewrite)) {
        const rows = await this.rowsOf(variant.rewrite, 'plans', mayFail);
        this.compare('plans', plain, rows);
        if (rows !== undefined) meet(variant.rewrite);
      }
    }
    meet(AS_WRITTEN);
  }

  private async compareRowCount(how: Rewrite, { length }: TextRows): Promise<void> {
    const { transcript } = this;
    const plan = await transcript.execute(`EXPLAIN ANALYZE ${selectSql(this.step.select, how)}`);
    const rows = numberOf(plan.rows[0]?.[plan.columns.indexOf('actRows')]);
    transcript.count('results');
    if (rows === length) return;
    const [expected, observed] = [`actRows ${length}`, `actRows ${rows}`];
    throw transcript.mismatch({ check: 'results', expected, observed });
  }

  /** Undefined if the server rejects a query that it may reject. */
  private async rowsOf(rewrite: Rewrite, check: SqlCheck, mayFail: boolean) {
    const result = await this.resultOf(rewrite, check, mayFail);
    return result && serverRows(result);
  }

  private async resultOf(
    rewrite: Rewrite,
    check: SqlCheck,
    mayFail: boolean,
    pressure?: QueryPressure,
  ): Promise<MeasuredResult | undefined> {
    const { transcript } = this;
    try {
      return await transcript.execute(selectSql(this.step.select, rewrite), pressure);
    } catch (error) {
      if (isErrorOf(error, 'unsupported') && this.server.supportsAll) throw error;
      const isAllowed = isErrorOf(error, ...OF_STATEMENT) && mayFail;
      if (isAllowed || isErrorOf(error, 'unsupported')) {
        transcript.count(isErrorOf(error, 'unsupported') ? 'unsupported' : 'rejected');
        return undefined;
      }
      if (!isErrorOf(error, ...OF_STATEMENT, ...SERVER_DEFECTS)) throw error;
      const observed = `error ${failureText(error)}`;
      throw transcript.mismatch({ check, expected: 'a result', observed, code: error.code });
    }
  }

  private compare(check: SqlCheck, expected: TextRows, observed: TextRows | undefined): void {
    if (observed === undefined) return;
    this.transcript.count(check);
    this.assertSame(check, expected, observed);
  }

  private assertSame(check: SqlCheck, expected: TextRows, observed: TextRows): void {
    const difference = differenceOf(expected, observed, this.comparison);
    if (difference !== undefined) throw this.transcript.mismatch({ check, ...difference });
  }

  /** A hint that leaves the plan as it is would test nothing. */
  private async changesPlan(rewrite: Rewrite): Promise<boolean> {
    try {
      return (await this.planOf(AS_WRITTEN)) !== (await this.planOf(rewrite));
    } catch (error) {
      // The query itself will show whether the error is a defect.
      if (isErrorOf(error, ...OF_STATEMENT, ...SERVER_DEFECTS)) return true;
      throw error;
    }
  }

  private async planOf(how: Rewrite): Promise<string> {
    const known = this.plans.get(how);
    if (known !== undefined) return known;
    const sql = `EXPLAIN ${selectSql(this.step.select, how)}`;
    const rows = serverRows(await this.transcript.executeAside(sql));
    // TiDB numbers its operators in the order in which it has considered them.
    const plan = rows.join('\n').replace(/[_#]\d+/g, '');
    this.plans.set(how, plan);
    return plan;
  }

  private async withLittleMemory(variant: QuotaVariant, plain: TextRows): Promise<void> {
    const { transcript } = this;
    const isTidb = this.server.dialect === 'tidb';
    const names = isTidb
      ? ['tidb_mem_quota_query', 'tidb_executor_concurrency']
      : Object.keys(SMALL_BUFFERS);
    const read = `SELECT ${names.map((name) => `@@${name}`).join(', ')}`;
    const [saved = []] = (await transcript.executeAside(read)).rows;
    try {
      await (isTidb ? this.underQuota(variant, plain) : this.withSmallBuffers(plain));
    } catch (error) {
      const isSortTooLarge = error instanceof SqlError && error.code === ER.OUT_OF_SORTMEMORY;
      if (!isCancellation(error) && !isSortTooLarge) throw error;
      transcript.count('cancelled');
    }
    const restored = names.map((name, at) => `${name} = ${numberOf(saved[at])}`);
    await transcript.execute(`SET ${restored.join(', ')}`);
  }

  /** Halves the quota until the query spills. */
  private async underQuota(variant: QuotaVariant, plain: TextRows): Promise<void> {
    const { transcript } = this;
    const { percent, hint } = variant;
    // A known defect of a real TiDB's parallel aggregation, which the case `memory` reports.
    const losesRows = !this.server.supportsAll && LOST_BY_SPILL.test(selectSql(this.step.select));
    const concurrency = losesRows ? 1 : variant.concurrency;
    await transcript.execute(`SET tidb_executor_concurrency = ${concurrency}`);
    // Without a limit, only the hint or the concurrency could change the result, or cause an error.
    const unlimited = await this.resultOf({ hint }, 'quota', false, { mayFailWith: () => true });
    if (unlimited === undefined) return;
    this.assertSame('plans', plain, serverRows(unlimited));
    let quota = ((unlimited.memoryBytes || ASSUMED_PEAK_BYTES) * percent) / 100;
    for (let attempt = 1; attempt <= QUOTAS_TRIED; attempt++, quota /= 2) {
      await transcript.execute(`SET tidb_mem_quota_query = ${Math.ceil(quota)}`);
      const limited = await this.resultOf({ hint }, 'quota', false, {});
      if (limited !== undefined) await this.compareLimited(plain, serverRows(limited), { hint });
      if (limited?.diskBytes) return transcript.count('spilled');
    }
  }

  /** A wrong result under a quota is identified by its operator, so it needs the plan. */
  private async compareLimited(plain: TextRows, limited: TextRows, how: Rewrite): Promise<void> {
    const { transcript } = this;
    transcript.count('quota');
    const difference = differenceOf(plain, limited, this.comparison);
    if (difference === undefined) return;
    const plan = await setQuota(transcript.session, NO_QUOTA)
      .then(() => this.planOf(how))
      .catch(ignoreFailure);
    const operators = operatorsIn(plan?.replaceAll(',', ' ') ?? '');
    const losesRows = limited.length < plain.length;
    throw transcript.mismatch({ check: 'quota', ...difference, operators, losesRows });
  }

  private async withSmallBuffers(plain: TextRows): Promise<void> {
    const { transcript } = this;
    const spills = async (): Promise<string> => {
      const counters = "Variable_name IN ('Created_tmp_disk_tables', 'Sort_merge_passes')";
      return serverRows(await transcript.executeAside(`SHOW STATUS WHERE ${counters}`)).join();
    };
    const before = await spills();
    const sizes = Object.entries(SMALL_BUFFERS).map(([name, bytes]) => `${name} = ${bytes}`);
    await transcript.execute(`SET ${sizes.join(', ')}`);
    this.compare('quota', plain, await this.rowsOf({}, 'quota', false));
    // SHOW STATUS fills a temporary table of its own, which must not spill.
    await transcript.executeAside('SET tmp_table_size = DEFAULT');
    if ((await spills()) !== before) transcript.count('spilled');
  }
}
