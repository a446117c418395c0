/**
 * The table of extensions, which is the only file of the core that imports from `extensions/`.
 *
 * Every import here is dynamic, so a command loads only the extensions that it needs. Without the
 * entries and their folders, the core still builds, and runs everything on the simulated cluster.
 */

import { UsageError } from './base/usage-error.ts';
import type { Extension, ExtensionPoints } from './commands/extension-points.ts';

/** By the name of the folder in `extensions/`. */
export const EXTENSIONS: Readonly<Record<string, Extension>> = {
  servers: {
    uses: ['serve'],
    provides: {
      serverTargets: () => import('./extensions/servers/index.ts'),
      serverRuns: () => import('./extensions/servers/run/open-run.ts'),
      serverSoaks: () => import('./extensions/servers/soak/index.ts'),
      serverFindings: () => import('./extensions/servers/run/finding-commands.ts'),
    },
    commands: [
      {
        name: 'preflight',
        group: 'Prepare faults and real servers',
        summary: 'try the privileges and faults that a run needs on real servers',
        options: () => import('./extensions/servers/preflight/preflight-options.ts'),
        action: async () =>
          (await import('./extensions/servers/preflight/preflight-command.ts')).preflightCommand,
      },
      {
        name: 'export',
        group: 'Prepare faults and real servers',
        summary: 'convert a plan to a Chaos Mesh Workflow',
        options: () => import('./extensions/servers/export/export-options.ts'),
        action: async () =>
          (await import('./extensions/servers/export/export-command.ts')).exportCommand,
      },
    ],
  },
  // Users import it as `wavetank/app`, so the core never has to load it.
  applications: {},
  serve: {
    commands: [
      {
        name: 'serve',
        group: 'Investigate a failure',
        summary: 'query a simulated cluster, live or at a failure, with SQL',
        options: () => import('./extensions/serve/serve-options.ts'),
        action: async () => (await import('./extensions/serve/serve-command.ts')).serveCommand,
      },
    ],
  },
  quota: {
    uses: ['servers', 'serve', 'explain'],
    provides: {
      serverReproduction: () => import('./extensions/quota/reproduce/reproduce-on-target.ts'),
    },
    commands: [
      {
        name: 'quota',
        group: 'Examine memory quotas',
        summary: 'run your query under falling memory quotas',
        options: () => import('./extensions/quota/quota-options.ts'),
        action: async () => (await import('./extensions/quota/quota-command.ts')).quotaCommand,
      },
    ],
  },
  explain: {
    uses: ['servers'],
    commands: [
      {
        name: 'explain',
        group: 'Examine memory quotas',
        summary: 'explain the memory incidents in TiDB logs',
        options: () => import('./extensions/explain/explain-options.ts'),
        action: async () =>
          (await import('./extensions/explain/explain-command.ts')).explainCommand,
      },
    ],
  },
  queue: {
    provides: {
      queuedSoaks: () => import('./extensions/queue/queued-soak.ts'),
      queueWorker: () => import('./extensions/queue/queue-worker.ts'),
    },
  },
};

/** Whether an extension adds this command, so that advice may name it. */
export function hasCommand(name: string): boolean {
  return Object.values(EXTENSIONS).some(({ commands }) =>
    commands?.some((each) => each.name === name),
  );
}

/** Loads the module that implements an extension point. Throws a `UsageError` if there is none. */
export async function loadExtension<Point extends keyof ExtensionPoints>(
  point: Point,
): Promise<ExtensionPoints[Point]> {
  for (const { provides } of Object.values(EXTENSIONS)) {
    const load = provides?.[point];
    if (load !== undefined) return load();
  }
  throw new UsageError(
    `this build has no extension for ${point}: use the simulated cluster on this machine, or install the complete package`,
  );
}
