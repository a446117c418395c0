import { createPool, type Pool, type PoolConnection } from 'mariadb';
import { DATABASE_URL, POOL_SIZE } from '../bank.ts';
import { plainBank, type Query } from '../plain-bank.ts';

const pool = createPool(`${DATABASE_URL.replace('mysql', 'mariadb')}?connectionLimit=${POOL_SIZE}`);

function queryOf(target: Pool | PoolConnection): Query {
  return (sql, values) => (values ? target.execute(sql, values) : target.query(sql));
}

export default plainBank({
  query: queryOf(pool),
  async connect() {
    const connection = await pool.getConnection();
    return { query: queryOf(connection), release: () => connection.release() };
  },
  json: (cell) => cell,
});
