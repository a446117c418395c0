import { NO_BUGS } from '../../cluster/shared/bugs.ts';
import { type Costs, costsAtScale } from '../../cluster/shared/costs.ts';
import type { Log } from '../../cluster/shared/log.ts';
import { PROFILES, type ProfileName } from '../../cluster/shared/profiles.ts';
import type { Process } from '../../cluster/sim/index.ts';
import { RecordFiles } from '../../cluster/tidb/memory/index.ts';
import type { MemoryObserver } from '../../cluster/tidb/memory/observer.ts';
import { type MemoryHost, NodeMemory } from '../../cluster/tidb/memory/server/node-memory.ts';
import { configurationOf } from '../../cluster/tidb/settings/configuration.ts';

/** A node without a limit, an alarm or a list of sessions. */
export const QUIET_HOST: MemoryHost = {
  settings: {
    version: 0,
    limitBytes: 0,
    sessMinBytes: Infinity,
    gcTrigger: 0.7,
    alarmRatio: 0,
    keepRecords: 5,
  },
  session: () => undefined,
  running: () => [],
};

/** Test options for a node's memory. */
export interface MemoryNodeOptions {
  readonly process: Process;
  readonly profile: ProfileName;
  readonly log?: Log;
  readonly observer?: Partial<MemoryObserver>;
  readonly host?: MemoryHost;
  readonly costs?: Costs;
  readonly files?: RecordFiles;
  readonly tmpStorageQuota?: number;
}

/** Creates a node's memory control in isolation. A leak throws. */
export function memoryNode(options: MemoryNodeOptions): NodeMemory {
  const { costs = costsAtScale(1) } = options;
  const leaked: MemoryObserver['leaked'] = ({ memory, disk }) => {
    throw new Error(`memory leaked:${memory}${disk}`);
  };
  return new NodeMemory(
    {
      process: options.process,
      profile: PROFILES[options.profile],
      bugs: NO_BUGS,
      log: options.log ?? (() => {}),
      memoryObserver: {
        acted: () => {},
        panicked: () => {},
        picked: () => {},
        unattended: () => {},
        ended: () => {},
        leaked,
        level: () => {},
        ...options.observer,
      },
      costs,
      files: options.files ?? new RecordFiles('oom_record'),
      configuration: configurationOf(costs, { tmpStorageQuota: options.tmpStorageQuota ?? -1 }),
    },
    options.host ?? QUIET_HOST,
  );
}
