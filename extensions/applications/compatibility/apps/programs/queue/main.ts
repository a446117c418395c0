import { Job, Locator, QueueManager, QueueSchemaService, Worker } from '@boringnode/queue';
import { knex as knexAdapter } from '@boringnode/queue/drivers/knex_adapter';
import knex from 'knex';
import { DATABASE_URL } from '../database.ts';

const database = knex({ client: 'mysql2', connection: DATABASE_URL });

export async function createTables(): Promise<void> {
  const schema = new QueueSchemaService(database);
  await schema.createJobsTable();
  await schema.createSchedulesTable();
}

export type Enqueue = (id: number) => Promise<void>;

export async function startWorker(ran: (id: number) => void): Promise<Enqueue> {
  class Task extends Job<{ id: number }> {
    async execute(): Promise<void> {
      ran(this.payload.id);
    }
  }
  const config = {
    default: 'mysql',
    adapters: { mysql: knexAdapter(database) },
    worker: { concurrency: 2, gracefulShutdown: false },
  };
  await QueueManager.init(config);
  Locator.register(Task.name, Task);
  void new Worker(config).start(['default']);
  return async (id) => void (await Task.dispatch({ id }));
}
