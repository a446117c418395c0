import { SECOND_US } from '../../base/time-units.ts';
import { capabilitiesOf } from '../../cases/index.ts';
import {
  type PressureSession,
  type ServerAccess,
  TMP_STORAGE_QUOTA,
} from '../../cases/memory/server-access.ts';
import { digestOf } from '../../cases/shared/pressure/result-digest.ts';
import type { Aftermath } from '../../checker/contract/execution.ts';
import type { SecondEvent, ServerSettings } from '../../checker/contract/scenario.ts';
import { preparedForm } from '../../checker/contract/scenario-sql.ts';
import type { ProtocolSession } from '../../cluster/shared/session.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import type { LoadableCluster } from '../../cluster/surface.ts';
import type { ClientReports } from '../phases/client-reports.ts';
import { pinnedSettings } from '../phases/pinned-settings.ts';
import { hasSetting } from '../settings/fates.ts';
import type { RunOptions } from '../settings/options.ts';
import { SETTINGS } from '../settings/settings.ts';
import { SimulatedConnection, tidbNames } from './simulated-connection.ts';

/** Three sessions run the statement, so a heap with room for up to two is exceeded in any phase. */
const MAX_ROOM = 2;

/** A session is large enough to be killed from up to this share of its need. */
const MAX_VICTIM_SHARE = 1 / 4;

/** Waits for the workers of a closed reader, which end when their responses arrive. */
const WORKERS_US = { first: SECOND_US / 64, last: 16 * SECOND_US };

/** The simulated cluster, as the case `memory` uses it: one TiDB node, until that is down. */
export class SimulatedAccess implements ServerAccess {
  readonly events: readonly SecondEvent[];
  readonly fixed: ReadonlySet<string>;
  readonly resizesStorage: boolean;
  /** Virtual time is cheap, and only a long wait tells a stalled statement from a slow one. */
  readonly leastLimitUs = 90 * SECOND_US;
  private readonly rng: Rng;
  private node = 0;
  private leakedWorkers = 0;
  private restoreGlobals: (() => void)[] = [];

  constructor(
    private readonly cluster: LoadableCluster,
    private readonly reports: ClientReports,
    options: RunOptions,
  ) {
    this.events = eventsOf(options);
    this.fixed = fixedSettingsOf(options);
    this.resizesStorage = !this.fixed.has(TMP_STORAGE_QUOTA);
    this.rng = new Rng(options.seed, 'memory-access');
  }

  async connect(): Promise<PressureSession> {
    const { session, node } = await this.connectToLiveNode();
    return {
      id: session.id,
      observed: new SimulatedConnection(this.cluster, this.reports, session, node),
      execute: (sql) => session.execute(sql),
      digest: async (sql, protocol) => {
        if (protocol === 'text') return digestOf(await session.execute(sql));
        const { text, parameters } = preparedForm(sql);
        const values = parameters.map(({ value }) =>
          typeof value === 'number' ? value : value.text.repeat(value.count),
        );
        await session.prepare(text);
        return digestOf(await session.execute(text, values.length > 0 ? values : undefined));
      },
      close: () => session.close(),
    };
  }

  async configure({ globals = [] }: ServerSettings): Promise<boolean> {
    for (const restore of this.restoreGlobals) restore();
    this.restoreGlobals = globals.map((assignment) => {
      const [name = '', value = ''] = assignment.split(' = ');
      return this.cluster.memoryControl.setGlobal(name, value);
    });
    return false;
  }

  async tightenMemoryLimit(needBytes: number): Promise<() => Promise<void>> {
    const upTo = (share: number): number => 1 + this.rng.nextInt(Math.ceil(needBytes * share));
    const restore = this.cluster.memoryControl.fillHeaps(upTo(MAX_ROOM), upTo(MAX_VICTIM_SHARE));
    return async () => restore();
  }

  /** The nodes report their panics and all other leaks themselves (`checker/quota/`). */
  async aftermath(): Promise<Aftermath> {
    const { cluster, leakedWorkers: before } = this;
    cluster.memoryControl.limitTmpStorage(undefined);
    const running = (): number => cluster.truth.stranded()?.workers ?? 0;
    for (let us = WORKERS_US.first; running() > before && us <= WORKERS_US.last; us *= 2)
      await cluster.sleep(us);
    // A worker may wait for a store until after the heal.
    const isDelayed = (): boolean =>
      this.reports.periods.excuseFor('long wait', undefined, cluster.nowUs() - WORKERS_US.last) !==
      undefined;
    while (running() > before && isDelayed()) await cluster.sleep(SECOND_US);
    this.leakedWorkers = running();
    return this.leakedWorkers > before ? { leakedWorkers: this.leakedWorkers - before } : {};
  }

  private async connectToLiveNode(): Promise<{
    session: ProtocolSession;
    node: string | undefined;
  }> {
    const { source } = this.cluster;
    for (let tried = 1; ; tried++) {
      try {
        const position = this.node % source.nodeCount;
        const node = tidbNames(this.cluster)[position];
        return { session: await source.connect(position), node };
      } catch (error) {
        this.node++;
        if (tried >= source.nodeCount) throw error;
      }
    }
  }
}

/**
 * A forced event is listed twice, because it has as many variants as there are allocations. There
 * is no slow reader: a simulated node sends a result in one message.
 */
function eventsOf({ profile, memory, caseOverrides }: RunOptions): SecondEvent[] {
  const events: SecondEvent[] = ['KILL', 'time limit', 'disconnect'];
  if (memory.tmpStorage !== 'off') events.push('forced spill', 'forced spill');
  if (memory.oomAction !== 'log') events.push('forced cancellation', 'forced cancellation');
  const hasLimit = hasSetting(profile, 'serverMemoryLimit') && memory.serverMemoryLimit !== '0';
  // The victim of a filled heap may be a verification, which would then fail a healthy run.
  if (hasLimit && caseOverrides.onCancel !== 'fail') events.push('server limit');
  return events;
}

function fixedSettingsOf({ case: name, profile, memory }: RunOptions): Set<string> {
  const names = pinnedSettings(memory);
  if (!hasSetting(profile, 'tmpStorage')) names.add(SETTINGS.tmpStorage.variable);
  // Beside other clients, these global variables would change what they test.
  if (!capabilitiesOf(name).searchesMemory)
    names.add(SETTINGS.tmpStorage.variable).add(SETTINGS.memQuotaBytes.variable);
  return names;
}
