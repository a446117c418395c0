/** A limit that several processes share through MySQL. */
import { createPool } from 'mysql2';
import { RateLimiterMySQL, RateLimiterRes } from 'rate-limiter-flexible';
import { DATABASE_URL, POOL_SIZE } from './bank.ts';

const storeClient = createPool({ uri: DATABASE_URL, connectionLimit: POOL_SIZE });

export function createLimiter(points: number, tableCreated: boolean): Promise<RateLimiterMySQL> {
  return new Promise((resolve, reject) => {
    const options = { storeClient, points, duration: 3600, tableCreated };
    // The callback runs before the constructor returns if the table exists.
    const ready = (error?: Error) =>
      queueMicrotask(() => (error ? reject(error) : resolve(limiter)));
    const limiter = new RateLimiterMySQL(options, ready);
  });
}

export interface Decision {
  readonly allowed: boolean;
  readonly consumed: number;
}

export async function consume(limiter: RateLimiterMySQL, key: string): Promise<Decision> {
  try {
    return { allowed: true, consumed: (await limiter.consume(key)).consumedPoints };
  } catch (reason) {
    if (!(reason instanceof RateLimiterRes)) throw reason;
    return { allowed: false, consumed: reason.consumedPoints };
  }
}
