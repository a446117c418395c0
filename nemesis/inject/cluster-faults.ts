import { formatFlags } from '../../base/format-command.ts';
import type { NodeKind } from '../../cluster/shared/node-kind.ts';
import type { NodeInfo, PdView, RegionOperationProgress } from '../../cluster/surface.ts';
import type { PlannedFault } from '../faults/fault.ts';
import { isRegionOperation } from '../faults/fault-kinds.ts';
import {
  type FaultHandler,
  type FaultHost,
  integerParameter,
  onNode,
  stringParameter,
} from './handler.ts';

/**
 * Faults that make a process unavailable. They share one state: two of them on the same node are
 * healed when the later one ends, and pausing a node that is already down has no effect.
 */
export function processFault(act: 'kill' | 'powerCut' | 'pause'): FaultHandler {
  return onNode(({ id, name }, host) => ({
    hit: name,
    state: `process of ${name}`,
    inject: () => void host[act](id),
    heal() {
      host.resume(id);
      host.restart(id);
    },
    isActive: () => !host.isAlive(id) || (act === 'pause' && host.isPaused(id)),
    // A fault that follows an event can hit an added node, which a scale-in then removes.
    isOver: () =>
      host.isAlive(id) ? !host.isPaused(id) : !host.nodes().some((node) => node.id === id),
  }));
}

const KINDS: readonly NodeKind[] = ['tidb', 'tikv', 'pd'];

/** Adds nodes of one component; the heal removes the same nodes. */
export const scaleOut: FaultHandler = (host, planned) => {
  const kind = KINDS.find((known) => known === planned.target);
  if (kind === undefined) throw new Error(`no component "${planned.target}"`);
  const count = integerParameter(planned, 'count');
  const added: number[] = [];
  const members = (): NodeInfo[] => host.nodes().filter(({ id }) => added.includes(id));
  const names = (): string[] => members().map(({ name }) => name);
  return {
    hit: kind,
    inject() {
      while (added.length < count) {
        const id = host.scaling.addNode(kind);
        if (typeof id === 'string') return id;
        added.push(id);
      }
      return undefined;
    },
    heal() {
      for (const { id } of members()) host.scaling.removeNode(id);
    },
    isActive: () => added.length === count && members().length === count,
    isOver: () => members().length === 0,
    effect: () => `added ${names().join(', ')}`,
  };
};

/** Adds a scheduler to PD; the heal removes it. */
export const scheduler: FaultHandler = (host, planned) => {
  const name = stringParameter(planned, 'scheduler');
  const { pdControl } = host;
  const runs = (): boolean | undefined => pdControl.schedulers()?.includes(name);
  const obstacle = obstacleTo(name, pdControl.view());
  return {
    hit: name,
    state: `scheduler ${name}`,
    whyIdle: () => obstacle && obstacleTo(name, pdControl.view()),
    inject: () => pdControl.addScheduler(name),
    heal: () => void pdControl.removeScheduler(name),
    isActive: () => runs() === true,
    isOver: () => runs() === false,
  };
};

/** Why a scheduler can move nothing in a cluster of this size. A store that has left counts too. */
function obstacleTo(name: string, view: PdView | undefined): string | undefined {
  if (view === undefined || view.regions.length === 0) return undefined;
  const stores = view.stores.length;
  const replicas = view.regions.map(({ region }) => region.peers.length);
  if (name === 'shuffle-region-scheduler' && replicas.every((count) => count === stores)) {
    return `no peer can move, because every store has every region: use ${formatFlags({ 'tikv-replicas': stores + 1 })}`;
  }
  if (name === 'shuffle-leader-scheduler' && replicas.every((count) => count === 1)) {
    return 'no leader can move, because no region has a follower';
  }
  const [, evicted] = /^evict-leader-scheduler-(.*)$/.exec(name) ?? [];
  const ids = view.stores.map(({ id }) => String(id));
  if (evicted !== undefined && !ids.includes(evicted))
    return `no store has the id ${evicted}: use one of ${ids.join(', ')}`;
  return undefined;
}

/**
 * tipocket's target is the region that contains this key: the first one in a cluster with tables.
 */
const KEY = '0';

/** A key of the region selected by the parameter `region`, modulo the number of regions. */
function keyOf({ pdControl }: FaultHost, { parameters }: PlannedFault): string {
  const { regions = [] } = pdControl.view() ?? {};
  const { region: nth } = parameters;
  return typeof nth === 'number' ? (regions[nth % regions.length]?.region.startKey ?? KEY) : KEY;
}

/**
 * Starts one PD operation on a region. It finishes or is cancelled on its own, so there is nothing
 * to heal; the record reports its last status.
 */
export const regionOperation: FaultHandler = (host, planned, _label, aim) => {
  const operation = stringParameter(planned, 'operation');
  if (!isRegionOperation(operation)) throw new Error(`no operation "${operation}" on a region`);
  let progress: RegionOperationProgress | undefined;
  return {
    hit: host.nodes().find(({ id }) => id === host.pdLeader())?.name ?? 'pd',
    inject() {
      const key = aim ?? keyOf(host, planned);
      const result = host.pdControl.operate(operation, key, integerParameter(planned, 'pick', 0));
      if (typeof result === 'string') return result;
      progress = result;
      return undefined;
    },
    heal: () => {},
    isActive: () => progress !== undefined,
    isOver: () => true,

    whyIdle: () => (progress?.status().startsWith('refused') ? progress.status() : undefined),
    effect: () => (progress === undefined ? '' : `${progress.description}: ${progress.status()}`),
  };
};
