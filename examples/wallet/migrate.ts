import { pool } from './database.ts';

await pool.query('CREATE TABLE wallets (id INT PRIMARY KEY, cents BIGINT NOT NULL)');
await pool.query('CREATE TABLE payments (id CHAR(36) PRIMARY KEY, order_id INT NOT NULL)');
await pool.query('INSERT INTO wallets VALUES ?', [[0, 1, 2].map((id) => [id, 1_000_000])]);
await pool.end();
