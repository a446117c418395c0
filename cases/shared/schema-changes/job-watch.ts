import { SECOND_US } from '../../../base/time-units.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import type { CaseContext } from '../case.ts';
import { ignoreFailure } from '../responses.ts';
import { type DdlJob, describeJob, isDdlOwner, unfinishedJobs } from './ddl-jobs.ts';

const POLL_US = SECOND_US;
/** A paused node must not keep the others from being asked. */
const RESPONSE_US = 5 * SECOND_US;

/** Follows the DDL jobs of the altered tables on real servers, asking their nodes in turn. */
export class JobWatch {
  jobs: readonly DdlJob[] = [];
  /** When a job last advanced. */
  changedUs = 0;
  /** When the request was sent that `jobs` is the response to. */
  seenUs = -1;
  /** Index of the node that last said that it is the owner. */
  owner: number | undefined = undefined;
  private node = 0;

  constructor(
    private readonly ctx: CaseContext,
    private readonly table: string,
  ) {}

  jobsOf(table: string): DdlJob[] {
    return this.jobs.filter((job) => job.table === table);
  }

  /** @param onPoll gets each new view, with the session that has read it */
  async run(isNeeded: () => boolean, onPoll: (session: Session) => Promise<void>): Promise<void> {
    const { ctx } = this;
    while (isNeeded() && !ctx.stopping()) {
      await Promise.race([this.poll(onPoll).catch(ignoreFailure), ctx.sleepUs(RESPONSE_US)]);
      await ctx.sleepUs(POLL_US);
    }
  }

  private async poll(onPoll: (session: Session) => Promise<void>): Promise<void> {
    const { ctx } = this;
    const node = this.node++ % ctx.source.nodeCount;
    const askedUs = ctx.nowUs();
    const session = await ctx.source.connect(node);
    try {
      if (await isDdlOwner(session)) this.owner = node;
      else if (this.owner === node) this.owner = undefined;
      const jobs = await unfinishedJobs(session, this.table);
      if (askedUs < this.seenUs) return;
      if (jobs.map(describeJob).join() !== this.jobs.map(describeJob).join())
        this.changedUs = ctx.nowUs();
      this.jobs = jobs;
      this.seenUs = askedUs;
      await onPoll(session);
    } finally {
      session.close();
    }
  }
}
