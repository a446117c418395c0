import { createPool } from 'mysql2/promise';
import { DATABASE_URL } from '../database.ts';

const pool = createPool(DATABASE_URL);

export async function visit(id: number): Promise<void> {
  await pool.query('INSERT INTO visits (id, path) VALUES (?, ?)', [id, '/']);
}
