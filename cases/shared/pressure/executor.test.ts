import { expect, test, vi } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { ConnectionLost } from '../../../cluster/shared/errors.ts';
import { ClientReports } from '../../../runner/phases/client-reports.ts';
import { SIMULATION } from '../../../runner/settings/simulated-target.ts';
import { observedSource } from '../../../runner/simulation/simulated-connection.ts';
import { SimulatedSql } from '../../../testing/sql/simulated-sql.ts';
import { tryUnderPressure } from './case-query.ts';
import type { SupervisedSession } from './connection.ts';
import { executeUnderPressure } from './executor.ts';

test.each([
  ['its client', 'interrupted'],
  ['the server', 'disconnected'],
])('a statement whose connection %s closes is %s', async (closer, ending) => {
  const sql = new SimulatedSql();
  const { cluster } = sql;
  const control = await sql.connect();
  const source = observedSource(cluster, new ClientReports(cluster, SIMULATION.guarantees));
  const run = async (): Promise<string | undefined> => {
    const session = await source.connect();
    const outcome = tryUnderPressure(session, 'SELECT SLEEP(2)');
    await cluster.sleep(SECOND_US);
    if (closer === 'its client') session.close();
    else await control.execute(`KILL TIDB CONNECTION ${session.id}`);
    return (await outcome).record?.ending;
  };
  expect(await sql.settle(run(), 10 * SECOND_US)).toBe(ending);
});

test.each([
  ['that takes effect explains error 1317', true, { event: 'KILL', ending: 'failed' }],
  ['that is lost is no event', false, { ending: 'completed' }],
])('an unacknowledged KILL %s', async (_, arrives, expected) => {
  const sql = new SimulatedSql();
  const { cluster } = sql;
  const control = await sql.connect();
  const source = observedSource(cluster, new ClientReports(cluster, SIMULATION.guarantees));
  const execute = async (kill: string): Promise<never> => {
    if (arrives) await control.execute(kill);
    throw new ConnectionLost('no response');
  };
  const run = async (): Promise<ExecutionRecord> => {
    const session = (await source.connect()) as SupervisedSession;
    vi.spyOn(session.observed, 'openControl').mockResolvedValue({
      ...control,
      execute,
      close() {},
    });
    const send = () => session.execute('SELECT SLEEP(2) FROM (SELECT 1) t');
    const statement = { sql: '', send, limitUs: 5 * SECOND_US, eventAt: 100 };
    return (await executeUnderPressure(session, { ...statement, event: 'KILL' })).record;
  };
  const { event, ending } = (await sql.settle(run(), 10 * SECOND_US)) ?? {};
  expect({ event, ending }).toEqual(expected);
});
