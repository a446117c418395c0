/**
 * Checks what a TiDB node does about its total memory, on any target: the GC trigger, the alarm with
 * its records, and the two usage tables. The input is what the node shows from outside
 * (`cluster/checks/memory/node-events.ts`). Each rule names its source in TiDB.
 */
import { cached } from '../../../base/cached.ts';
import { atLeast } from '../../../base/releases.ts';
import type { NodeEvent, NodeReading } from '../../../cluster/checks/memory/node-events.ts';
import type { RuleId } from '../../../rules/catalogue/index.ts';
import { Collector } from '../../../rules/collector.ts';
import { CheckGuard } from '../../../rules/guard.ts';
import { checkRule, withFailure } from '../../check.ts';
import type { CheckResult } from '../../checker.ts';
import type { MechanismName } from '../memory-mechanisms.ts';
import { AlarmRules } from './alarm.ts';
import { GcTriggerRule } from './gc-trigger.ts';
import { type NodeProblem, violationAt } from './node-problem.ts';
import { UsageTables } from './usage-tables.ts';

const NODE_CHECKS = [
  'quota.gc-trigger',
  'quota.alarm',
  'quota.memory-usage',
  'quota.ops-history',
] as const;

/** The state of one process of a node. */
interface NodeProcess {
  readonly gc: GcTriggerRule;
  readonly alarm: AlarmRules;
  readonly tables: UsageTables;
  /** For each rule, the number of consecutive samples that contradict it since the last event. */
  readonly mismatches: Map<RuleId, number>;
  /** The rules that have had an event since their last confirmation. */
  readonly unconfirmed: Set<RuleId>;
}

export interface NodeCheckerOptions {
  readonly version: string;
  /**
   * A real node logs an event before it updates its tables and files. So those are wrong only if
   * this many consecutive samples disagree with the log. If absent, events are visible immediately.
   */
  readonly patience?: number;
}

export class NodeChecker {
  readonly guard = new CheckGuard();
  /** When each mechanism has acted. */
  readonly acts: Partial<Record<MechanismName, number[]>> = {};
  private readonly collector = new Collector();
  private readonly processes = new Map<string, NodeProcess>();

  constructor(private readonly options: NodeCheckerOptions) {}

  readonly observe = (event: NodeEvent): void => this.guard.feed(this.take, event);

  /** Without the checks that had nothing to examine: the table of mechanisms names those. */
  results(): CheckResult[] {
    return NODE_CHECKS.map((rule) =>
      withFailure(
        checkRule(rule, (own) => own.adopt(this.collector)),
        this.guard.failure,
      ),
    ).filter(({ examined, verdict }) => examined > 0 || verdict !== 'valid');
  }

  private readonly take = (event: NodeEvent): void => {
    const { node, atUs } = event;
    if (event.kind === 'start') this.processes.set(node, this.newProcess(true));
    const process = cached(this.processes, node, () =>
      this.newProcess(this.options.patience === undefined),
    );
    if (event.kind === 'reading') this.read(process, event);
    else process.mismatches.clear();
    if (event.kind === 'kill') {
      process.tables.killed(event);
      process.unconfirmed.add('quota.memory-usage').add('quota.ops-history');
      this.acted('server-limit', atUs);
      if (event.hadRival !== false) this.acted('victim-choice', atUs);
    } else if (event.kind === 'alarm') {
      this.collector.examined['quota.alarm']++;
      this.collector.examined['quota.alarm.timing']++;
      this.report('quota.alarm.timing', event, process.alarm.raised(event));
      process.unconfirmed.add('quota.alarm.records');
      this.acted('memory-alarm', atUs);
    }
  };

  private read(process: NodeProcess, reading: NodeReading): void {
    const { gc, alarm, tables } = process;
    const { collections, problem } = gc.read(reading);
    this.collector.examined['quota.gc-trigger'] += collections;
    for (let i = 0; i < collections; i++) this.acted('gc-trigger', reading.atUs);
    this.report('quota.gc-trigger', reading, problem);
    this.report('quota.alarm.timing', reading, alarm.missed(reading));
    this.compare(process, 'quota.alarm.records', reading, alarm.recordProblem(reading));
    if (reading.usage === undefined) return;
    if (this.compare(process, 'quota.memory-usage', reading, tables.usageProblem(reading.usage)))
      this.acted('memory-usage', reading.atUs);
    if (this.compare(process, 'quota.ops-history', reading, tables.historyProblem(reading.history)))
      this.acted('ops-history', reading.atUs);
  }

  /** Returns whether this reading has decided the rule for a new event. */
  private compare(
    process: NodeProcess,
    rule: RuleId,
    reading: NodeReading,
    problem: NodeProblem | undefined,
  ): boolean {
    const mismatches = problem === undefined ? 0 : (process.mismatches.get(rule) ?? 0) + 1;
    process.mismatches.set(rule, mismatches);
    if (problem !== undefined && mismatches < (this.options.patience ?? 1)) return false;
    this.report(rule, reading, problem);
    const isNew = process.unconfirmed.delete(rule);
    if (isNew) this.collector.examined[rule]++;
    return isNew;
  }

  private newProcess(isSeenFromStart: boolean): NodeProcess {
    return {
      gc: new GcTriggerRule(isSeenFromStart),
      alarm: new AlarmRules(atLeast(this.options.version, [6, 4])),
      tables: new UsageTables(isSeenFromStart),
      mismatches: new Map(),
      unconfirmed: new Set(),
    };
  }

  private acted(name: MechanismName, atUs: number): void {
    this.acts[name] ??= [];
    this.acts[name].push(atUs);
  }

  private report(rule: RuleId, { node, atUs }: NodeEvent, problem: NodeProblem | undefined): void {
    if (problem !== undefined) this.collector.report(rule, atUs, () => violationAt(node, problem));
  }
}
