import { promisify } from 'node:util';
import mysql, { type Pool, type PoolConnection } from 'mysql';
import { DATABASE_URL, POOL_SIZE } from '../bank.ts';
import { plainBank, type Query } from '../plain-bank.ts';

const pool = mysql.createPool(`${DATABASE_URL}?connectionLimit=${POOL_SIZE}&charset=utf8mb4`);

function queryOf(target: Pool | PoolConnection): Query {
  return (sql, values) =>
    new Promise((resolve, reject) => {
      target.query(sql, values, (error, rows) => (error ? reject(error) : resolve(rows)));
    });
}

export default plainBank({
  query: queryOf(pool),
  async connect() {
    const connection = await promisify(pool.getConnection).call(pool);
    return { query: queryOf(connection), release: () => connection.release() };
  },
  json: (cell) => JSON.parse(String(cell)),
});
