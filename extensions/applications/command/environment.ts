import { builtFile } from '../../../package-root.ts';
import { DATABASE_HOST, DATABASE_URL } from '../database-url.ts';

/** Variables of the test runner, which would make the application act as one of its workers. */
const RUNNER_VARIABLE = /^(?:VITEST|JEST_|NODE_(?:TEST_|CHANNEL_|UNIQUE_ID|OPTIONS|V8_COVERAGE))/;

const CONNECTION = { HOST: DATABASE_HOST, PORT: '4000', USER: 'root', PASSWORD: 'simulated' };

/** The usual names of the database's address, for a service that reads no `DATABASE_URL`. */
export const DATABASE_VARIABLES: Readonly<Record<string, string>> = Object.fromEntries([
  ...['DB', 'DATABASE', 'MYSQL'].flatMap((prefix) =>
    Object.entries(CONNECTION).map(([name, value]) => [`${prefix}_${name}`, value]),
  ),
  ...['DB_USERNAME', 'DATABASE_USERNAME'].map((name) => [name, CONNECTION.USER]),
  ...['DB_NAME', 'DB_DATABASE', 'DATABASE_NAME', 'MYSQL_DATABASE'].map((name) => [name, 'test']),
]);

/** The variables of a child process: those of the test, then Wavetank's, then the given ones. */
export function environmentOf(
  test: NodeJS.ProcessEnv,
  given: NodeJS.ProcessEnv,
): NodeJS.ProcessEnv {
  const inherited = Object.entries(test).filter(([name]) => !RUNNER_VARIABLE.test(name));
  return {
    NODE_COMPILE_CACHE: builtFile('.cache'),
    ...Object.fromEntries(inherited),
    // Drivers format a `Date` in local time, so the time zone decides the SQL.
    TZ: 'UTC',
    // With one thread, the jobs of the pool end in the order of their starts.
    UV_THREADPOOL_SIZE: '1',
    // Node would parse the certificates at each start, and no connection needs them.
    NODE_EXTRA_CA_CERTS: undefined,
    UV_USE_IO_URING: '0',
    DATABASE_URL,
    ...given,
  };
}
