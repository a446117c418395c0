/**
 * Each script runs on the simulator and on a real server, with the same expected output. That is
 * MariaDB, or, for all scripts, the MySQL 8 whose socket `MYSQL_SOCKET` names.
 */
import { afterAll, beforeAll, describe } from 'vitest';
import { runGoldenScripts } from '../../../testing/golden/golden-script.ts';
import { type MariaDb, startMariaDb } from '../../../testing/programs/mariadb.ts';
import { InnodbServer } from '../../../testing/sql/innodb-server.ts';
import { SessionWorld } from '../../../testing/sql/session-world.ts';

const { MYSQL_SOCKET } = process.env;
const COMMON = new URL('./testdata/', import.meta.url);
const UNLIKE_MARIADB = new URL('./testdata/unlike-mariadb/', import.meta.url);

describe('on a real server', () => {
  let mariaDb: MariaDb | undefined;
  let server: InnodbServer;

  beforeAll(async () => {
    if (MYSQL_SOCKET === undefined) mariaDb = await startMariaDb();
    server = new InnodbServer(MYSQL_SOCKET ?? (mariaDb as MariaDb).socket);
  });

  afterAll(async () => {
    server?.close();
    await mariaDb?.stop();
  });

  runGoldenScripts(COMMON, () => new SessionWorld(server));
  if (MYSQL_SOCKET !== undefined) runGoldenScripts(UNLIKE_MARIADB, () => new SessionWorld(server));
});
