import { cached } from '../../../../base/cached.ts';
import { counted } from '../../../../base/counted.ts';
import { groupBy } from '../../../../base/group-by.ts';
import type { FaultPointName } from '../../../../cluster/shared/fault-points.ts';
import { FAILPOINT_PORT, firedIn, termsOf } from '../../../../nemesis/faults/client-failpoints.ts';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { integerParameter } from '../../../../nemesis/inject/handler.ts';
import type { ArmedFault, EventListener } from '../../../../nemesis/inject/index.ts';
import { LOOPBACK } from '../../process/reserve-ports.ts';
import type { ServerProcess } from '../../process/server-process.ts';
import { FailpointPort } from './failpoint-port.ts';
import { InterruptionCounter, startTsIn } from './interrupted-commits.ts';

const UPDATE_MS = 100;

/** The point that holds a commit between its prewrite and the commit of its primary key. */
const HOLD: FaultPointName = 'txn.commit.delay';

type Terms = ReturnType<typeof termsOf>;

interface LivePort {
  readonly port: FailpointPort;
  readonly wanted: Map<string, string>;
}

/** The fault points of all started TiDB nodes. Their firings are the events of a real cluster. */
export class ServerPoints {
  interruptions = new InterruptionCounter();
  onFired?: (point: FaultPointName, node: string, startTs: string | undefined) => void;
  listener: EventListener | undefined = undefined;
  /** With the nodes on which they are on. */
  private readonly active = new Map<Terms, readonly ServerProcess[]>();
  private readonly firings = new Map<string, number>();
  /** By process id. */
  private readonly ports = new Map<number, FailpointPort>();
  private readonly timer = setInterval(() => this.update(), UPDATE_MS).unref();

  /** @param storeNamed the name of the store with an id */
  constructor(
    private readonly servers: readonly ServerProcess[],
    private readonly storeNamed: (id: number) => string | undefined,
  ) {
    for (const server of servers) {
      server.log.on('line', (line) => this.read(server.name, line));
      server.events.on('kill', () => this.interruptions.nodeKilled(server.name, performance.now()));
    }
  }

  arm(planned: PlannedFault): ArmedFault {
    const { target } = planned;
    const percent = integerParameter(planned, 'percent');
    const terms = termsOf(target, percent, integerParameter(planned, 'delayUs', 0));
    const before = this.firings.get(target) ?? 0;
    const fired = (): number => (this.firings.get(target) ?? 0) - before;
    const nodes = this.nodesOf(planned);
    const ports = (): LivePort[] => this.livePorts(nodes);
    const isCurrent = ({ port, wanted }: LivePort): boolean =>
      terms.every(([failpoint]) => port.termOf(failpoint) === wanted.get(failpoint));
    return {
      hit: target,
      needsCluster: true,
      inject: () => {
        this.active.set(terms, nodes);
        return void this.update();
      },
      heal: () => void this.active.delete(terms),
      isActive: () => fired() > 0 || (this.active.has(terms) && ports().some(isCurrent)),
      isOver: () => !this.active.has(terms) && ports().every(isCurrent),
      trouble: () => ports()[0]?.port.error ?? 'no TiDB node was up',
      effect: () => (fired() > 0 ? `fired at least ${counted(fired(), 'time')}` : ''),
      whyIdle: () => (fired() === 0 ? 'TiDB logged no firing' : undefined),
    };
  }

  /** Holds commits, so that a fault can begin inside one, until the result is called. */
  holdCommits(): () => void {
    const terms = termsOf(HOLD, 100, 0);
    this.active.set(terms, this.servers);
    return () => void this.active.delete(terms);
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private nodesOf({ parameters: { pick } }: PlannedFault): readonly ServerProcess[] {
    const serving = this.servers.filter(({ isServing }) => isServing);
    const picked = typeof pick === 'number' ? serving[pick % serving.length] : undefined;
    return picked ? [picked] : this.servers;
  }

  /** Points that share a failpoint become one chain of terms. */
  private wantedOn(server: ServerProcess): Map<string, string> {
    const own = [...this.active].flatMap(([terms, nodes]) => (nodes.includes(server) ? terms : []));
    const groups = groupBy(own, ([failpoint]) => failpoint);
    return new Map(
      [...groups].map(([name, all]) => [name, all.map(([, term]) => term).join('->')]),
    );
  }

  /** A node that is still starting gets no points: it would exit on the first error. */
  private livePorts(servers: readonly ServerProcess[]): LivePort[] {
    return servers.flatMap((server) => {
      const { pid, isServing, setup } = server;
      if (pid === undefined || !(isServing || this.ports.has(pid))) return [];
      const address = `${LOOPBACK}:${setup.values.get(FAILPOINT_PORT)}`;
      const port = cached(this.ports, pid, () => new FailpointPort(address));
      return { port, wanted: this.wantedOn(server) };
    });
  }

  private update(): void {
    for (const { port, wanted } of this.livePorts(this.servers)) port.update(wanted);
  }

  private read(node: string, line: string): void {
    const point = firedIn(line);
    if (point === undefined) return;
    this.firings.set(point, (this.firings.get(point) ?? 0) + 1);
    this.interruptions.fired(point, node, line, performance.now());
    this.onFired?.(point, node, startTsIn(line));
    const store = this.storeNamed(Number(/store_id:(\d+)/.exec(line)?.[1]));
    const place = { node, regionLeader: store ?? node, key: /region_id:(\d+)/.exec(line)?.[1] };
    this.listener?.(point, () => place);
    if (point === HOLD) this.listener?.('commit-start', () => place);
  }
}
