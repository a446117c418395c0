import { Database } from 'ueberdb2';
import { CONNECTION } from '../database.ts';

const database = new Database('mysql', { ...CONNECTION });
await database.init();

export async function put(id: number): Promise<void> {
  await database.set(String(id), { id });
}
