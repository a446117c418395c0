import { runChecks } from '../../checker/check.ts';
import { compose } from '../../checker/checker.ts';
import { type Execution, hasResult, type Source } from '../../checker/quota/sweep.ts';
import { SWEEP_CHECKS } from '../../checker/quota/sweep-checks.ts';
import type { TargetSweep } from '../../reports/model/quota-sweep.ts';
import { MysqlSession } from '../../runner/target/mysql-session.ts';
import { isServerFailure } from './connection.ts';
import { quotaWithoutSpill, sufficientQuota } from './quota-steps.ts';
import type { Sweep } from './sweep.ts';
import type { Target } from './target.ts';

const SIMULATED = 'that needs a real server';
const NO_USAGE =
  'the statement summary is disabled, or has other executions of the same query mixed in; ' +
  '"completed" may hide a spill';

/** Gathers the evidence from outside the connection, and runs the checks. */
export async function judgeSweep(sweep: Sweep): Promise<TargetSweep> {
  const { target, request, remedies, untriedRemedies, abortReason } = sweep;
  const leaks = (await target.spills?.leaks()) ?? [];
  const executions = sweep.executions.map((execution, i): Execution => {
    const leakedFiles = leaks[i] ?? 0;
    return leakedFiles > 0 && isOver(execution) ? { ...execution, leakedFiles } : execution;
  });
  const last = executions.at(-1);
  const loggedPanic = last && target.log?.newPanic();
  if (last && loggedPanic) executions[executions.length - 1] = { loggedPanic, ...last };
  const log = logSource(target, executions);
  const tmpStorage = await tmpStorageSource(target, executions);
  const checks = runChecks(SWEEP_CHECKS, {
    server: target.name,
    sql: request.file.query.sql,
    executions,
    nondeterminism: request.settings.isDeterministic
      ? { constructs: [], affectsRowCount: false }
      : target.nondeterminism,
    onlyLogs: target.onlyLogs,
    throttles: target.throttles,
    log,
    tmpStorage,
    abortReason,
  });
  const lacksUsage = executions.some((one) => hasResult(one) && one.memoryBytes === undefined);
  const notExamined = [
    log.state !== 'examined' && `runtime errors in the log: ${log.remark}`,
    tmpStorage.state !== 'examined' && `leaked temporary files: ${tmpStorage.remark}`,
    lacksUsage && `memory and disk usage of some executions: ${NO_USAGE}`,
    target.onlyLogs && 'cancellation: the OOM action of the server is LOG, so it cancels nothing',
  ].filter((text) => text !== false);
  const isServed = target.isServed && target.isSimulated !== true;
  const sufficientQuotaBytes = sufficientQuota(sweep.steps);
  const inMemoryQuotaBytes = quotaWithoutSpill(sweep.steps);
  return {
    server: target.name,
    version: isServed ? `simulated ${target.version}` : target.version,
    ...(isServed && { isServed }),
    verdict: compose(checks).verdict,
    executions,
    ...(sufficientQuotaBytes !== undefined && { sufficientQuotaBytes }),
    ...(inMemoryQuotaBytes !== undefined && { inMemoryQuotaBytes }),
    spillSwitchesOff: sweep.spillSwitchesOff,
    remedies,
    ...(untriedRemedies.length > 0 && { untriedRemedies }),
    checks,
    notExamined,
  };
}

/** A statement that may still be running has a right to its files. */
function isOver(execution: Execution): boolean {
  return hasResult(execution) || execution.session !== undefined || execution.ending === 'failed';
}

function logSource({ log, isSimulated }: Target, executions: readonly Execution[]): Source {
  const hasFailed = executions.some(({ session }) => session !== undefined);
  const remark = isSimulated ? SIMULATED : "add --log with the server's tidb.log";
  return log?.source(hasFailed) ?? { state: 'not given', remark };
}

async function tmpStorageSource(target: Target, executions: readonly Execution[]): Promise<Source> {
  const { spills, tmpStoragePath, isSimulated } = target;
  if (spills === undefined) {
    const flag = `--tmp-storage-path${tmpStoragePath ? `=${tmpStoragePath}` : ''}`;
    const remark = isSimulated ? SIMULATED : `run this on the server's machine, with ${flag}`;
    return { state: 'not given', remark };
  }
  if (executions.every(({ diskBytes = 0, leakedFiles = 0 }) => diskBytes + leakedFiles === 0)) {
    return { state: 'not given', remark: 'no execution was seen to write a temporary file' };
  }
  if (!spills.belongsTo(tmpStoragePath)) {
    const remark = `no spill changed ${spills.folder}: is it the tmp-storage-path of this server?`;
    return { state: 'doubtful', remark };
  }
  if (executions.some(({ leakedFiles }) => leakedFiles) && (await othersMayBeSpilling(target))) {
    const remark = `new files remain in ${spills.folder}, but they may belong to another session`;
    return { state: 'doubtful', remark };
  }
  return { state: 'examined' };
}

/** The process list has the sessions of other users only with the PROCESS privilege. */
async function othersMayBeSpilling({ options }: Target): Promise<boolean> {
  let session: MysqlSession | undefined;
  try {
    session = await MysqlSession.open(options);
    const { rows } = await session.execute(
      `SELECT 1 FROM information_schema.processlist
       WHERE disk > 0 AND info NOT LIKE '/* wavetank quota %'`,
    );
    return rows.length > 0;
  } catch (error) {
    if (isServerFailure(error)) return true;
    throw error;
  } finally {
    session?.close();
  }
}
