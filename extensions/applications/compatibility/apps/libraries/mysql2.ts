import { createPool, type Pool, type PoolConnection } from 'mysql2/promise';
import { DATABASE_URL, POOL_SIZE } from '../bank.ts';
import { plainBank, type Query } from '../plain-bank.ts';

const pool = createPool({ uri: DATABASE_URL, connectionLimit: POOL_SIZE });

/** Statements with values are prepared, and so use the binary protocol. */
function queryOf(target: Pool | PoolConnection): Query {
  return async (sql, values) =>
    (await (values ? target.execute(sql, values) : target.query(sql)))[0];
}

export default plainBank({
  query: queryOf(pool),
  async connect() {
    const connection = await pool.getConnection();
    return { query: queryOf(connection), release: () => connection.release() };
  },
  json: (cell) => cell,
});
