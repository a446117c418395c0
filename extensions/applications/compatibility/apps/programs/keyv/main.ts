import KeyvMysql from '@keyv/mysql';
import Keyv from 'keyv';
import { DATABASE_URL } from '../database.ts';

const cache = new Keyv({ store: new KeyvMysql(DATABASE_URL) });
cache.on('error', (error) => process.stderr.write(`${error}\n`));

export async function put(id: number): Promise<void> {
  if (!(await cache.set(String(id), id))) throw new Error(`key ${id} was not set`);
}
