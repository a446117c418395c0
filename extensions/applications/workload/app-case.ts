import { dirname, resolve } from 'node:path';
import type { CaseContext, CaseKind, CaseRandom } from '../../../cases/index.ts';
import type { Deadline } from '../../../cases/shared/client/deadline.ts';
import { ApplicationChecker } from '../../../checker/application/checks.ts';
import type { HistoryChecker } from '../../../checker/checker.ts';
import { type ProfileName, profileFor } from '../../../cluster/shared/profiles.ts';
import type { SimulatedCluster } from '../../../cluster/surface.ts';
import type { EmbeddedCase, Embedding } from '../../../runner/phases/embedding.ts';
import type { AppDefinition } from '../definition.ts';
import { requireNodeTimers } from '../node/timers.ts';
import { packageFolder } from '../typescript/project.ts';
import { AppRun } from './app-run.ts';

const DEFAULTS = { instances: 2, concurrency: 8, pauseMs: 1000, settleMs: 30_000 } as const;

/** A definition with its defaults. */
export type CompleteDefinition<App> = AppDefinition<App> &
  Record<keyof typeof DEFAULTS, number> & { readonly cwd: string };

/** @param file that has the definition */
export function kindOfApp<App>(definition: AppDefinition<App>, file: string): CaseKind {
  const cwd = resolve(definition.cwd ?? packageFolder(dirname(file)) ?? dirname(file));
  const given = Object.entries(definition).filter(([, value]) => value !== undefined);
  const complete = { ...DEFAULTS, ...Object.fromEntries(given), cwd } as CompleteDefinition<App>;
  const { name, instances, concurrency, killEveryMs, database } = complete;
  return {
    summary: name,
    takes: ['concurrency'],
    defaults: () => ({ concurrency }),
    make: ({ caseOverrides }) =>
      new AppCase({ ...complete, concurrency: caseOverrides.concurrency ?? concurrency }),
    deployment: {
      name,
      instances,
      ...(database === 'mysql' && { database }),
      ...(killEveryMs !== undefined && { killEveryUs: killEveryMs * 1000 }),
    },
  };
}

/** An application as a case. Without `embed` it can only check a history. */
class AppCase<App> implements EmbeddedCase {
  readonly name: string;
  readonly settings: readonly (readonly [string, string])[];
  private embedded: AppRun<App> | undefined = undefined;

  constructor(private readonly definition: CompleteDefinition<App>) {
    this.name = definition.name;
    this.settings = [
      ['instances', String(definition.instances)],
      ['concurrency', String(definition.concurrency)],
      ['database', definition.database ?? 'tidb'],
      ['time-zone', 'UTC'],
    ];
  }

  embed(
    cluster: SimulatedCluster,
    profile: ProfileName,
    random: (label: string) => CaseRandom,
  ): Embedding {
    requireNodeTimers();
    this.embedded = new AppRun(
      this.definition,
      cluster,
      profileFor(profile, cluster.database),
      random,
    );
    return this.embedded;
  }

  setup(ctx: CaseContext): Promise<void> {
    return this.appRun.setup(ctx);
  }

  run(ctx: CaseContext, deadline: Deadline): Promise<void> {
    return this.appRun.run(ctx, deadline);
  }

  finish(ctx: CaseContext): Promise<void> {
    return this.appRun.finish(ctx);
  }

  checker(): HistoryChecker {
    return new ApplicationChecker();
  }

  private get appRun(): AppRun<App> {
    if (this.embedded === undefined) throw new Error('an application needs the simulated cluster');
    return this.embedded;
  }
}
