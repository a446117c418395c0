import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { ClientReports } from '../../../runner/phases/client-reports.ts';
import { SIMULATION } from '../../../runner/settings/simulated-target.ts';
import { observedSource } from '../../../runner/simulation/simulated-connection.ts';
import { SimulatedSql } from '../../../testing/sql/simulated-sql.ts';
import { tryUnderPressure } from './case-query.ts';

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
