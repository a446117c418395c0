/**
 * This folder follows the mechanisms of memory control on a real TiDB. Its log shows the actions on
 * statements, the kills and the alarms. Its usage tables and the alarm's records are polled.
 *
 *     log ─┬─▶ logged-actions.ts ─▶ the records of statements, and the rules of those actions
 *          └─▶ node-watch.ts ◀── tables, records ─▶ `checker/quota/nodes/`
 */
import { SECOND_US } from '../../../../base/time-units.ts';
import { checkRule, withFailure } from '../../../../checker/check.ts';
import type { CheckResult } from '../../../../checker/checker.ts';
import type {
  MechanismEvidence,
  MechanismName,
} from '../../../../checker/quota/memory-mechanisms.ts';
import { NodeChecker } from '../../../../checker/quota/nodes/index.ts';
import { Collector } from '../../../../rules/collector.ts';
import type { RunOptions } from '../../../../runner/settings/options.ts';
import type { ServerLog } from '../../logs/server-log.ts';
import type { NodeObserver } from '../contract/node-observer.ts';
import type { RealWorld } from '../real-world.ts';
import { LoggedActions } from './logged-actions.ts';
import { NodeWatch } from './node-watch.ts';

/** A node under load may need seconds to write the heap profile of a record. */
const PATIENCE = 10;

const OF_LOG: readonly MechanismName[] = [
  'log',
  'rate-limit',
  'sort-spill',
  'merge-join-spill',
  'hash-join-spill',
  'hash-agg-spill',
];
/** Only the log of a server that Wavetank has started shows each of its restarts. */
const OF_OWN_LOG: readonly MechanismName[] = ['server-limit', 'victim-choice', 'memory-alarm'];
const OF_TABLES: readonly MechanismName[] = ['gc-trigger', 'memory-usage', 'ops-history'];

export class MemoryWatch {
  readonly actions: LoggedActions;
  private readonly nodes: NodeChecker;
  /** Of the rules that the simulation decides from its trackers. */
  private readonly collector = new Collector();
  private readonly hidden = new Set<MechanismName>();
  private readonly listeners: (readonly [ServerLog, (line: string) => void])[] = [];

  constructor(
    private readonly world: RealWorld,
    observers: readonly NodeObserver[],
    { memory, caseOverrides }: RunOptions,
  ) {
    this.nodes = new NodeChecker({ version: world.version.name, patience: PATIENCE });
    this.actions = new LoggedActions(this.collector);
    const isNearLimit =
      caseOverrides.serverLimitProbe === 'on' || memory.serverMemoryLimit !== undefined;
    for (const observer of observers) this.follow(observer, isNearLimit);
  }

  evidence(isWanted: boolean): MechanismEvidence {
    return {
      version: this.world.version.name,
      acts: this.nodes.acts,
      isWanted,
      hidden: [...this.hidden],
    };
  }

  /** The checks that have had something to examine. */
  results(): CheckResult[] {
    const { collector, nodes } = this;
    const ofLog = (['quota.order', 'quota.server-limit'] as const)
      .map((rule) =>
        withFailure(
          checkRule(rule, (own) => own.adopt(collector)),
          nodes.guard.failure,
        ),
      )
      .filter(({ examined }) => examined > 0);
    return [...ofLog, ...nodes.results()];
  }

  /** A soak may keep the servers, and their logs, for its next run. */
  stop(): void {
    for (const [log, listener] of this.listeners) log.off('line', listener);
  }

  private follow(observer: NodeObserver, isNearLimit: boolean): void {
    const { world } = this;
    const { node, monitor, isSerial } = observer;
    const log = monitor.has('log') ? monitor.logs[0] : undefined;
    if (log === undefined) this.hide(OF_LOG);
    else this.listen(log, (line) => this.actions.read(line, log.node, world.nowUs()));
    if (log === undefined || !node.isOwn) {
      this.hide([...OF_OWN_LOG, ...OF_TABLES]);
      return;
    }
    // A search takes every other session on its server for a leak.
    if (isSerial) this.hide(OF_TABLES);
    const watch = new NodeWatch({
      log,
      connect: isSerial ? undefined : () => node.connect(),
      nowUs: () => world.nowUs(),
      listener: this.nodes.observe,
      collector: this.collector,
      isNearLimit,
    });
    this.listen(log, (line) => watch.read(line));
    world.every(SECOND_US, () => this.nodes.guard.runAsync(() => watch.poll()));
  }

  private listen(log: ServerLog, read: (line: string) => void): void {
    const listener = (line: string): void => this.nodes.guard.feed(read, line);
    log.on('line', listener);
    this.listeners.push([log, listener]);
  }

  private hide(names: readonly MechanismName[]): void {
    for (const name of names) this.hidden.add(name);
  }
}
