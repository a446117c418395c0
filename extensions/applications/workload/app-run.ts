import { SECOND_US } from '../../../base/time-units.ts';
import type { CaseContext, CaseRandom } from '../../../cases/index.ts';
import type { Deadline } from '../../../cases/shared/client/deadline.ts';
import type { ExaminedRecord } from '../../../checker/application/records.ts';
import type { Profile } from '../../../cluster/shared/profiles.ts';
import type { SimulatedCluster } from '../../../cluster/surface.ts';
import { instanceNames } from '../../../nemesis/faults/targets.ts';
import type { LogLine } from '../../../reports/model/run-report.ts';
import type { SequenceEvent } from '../../../reports/model/sequence.ts';
import type { Embedding } from '../../../runner/phases/embedding.ts';
import type { AppRequest } from '../definition.ts';
import { interceptNode } from '../inline/interception.ts';
import { serveStubs } from '../network/stubs.ts';
import { NOT_SIMULATED } from '../node/programs.ts';
import { scopes } from '../node/scope.ts';
import { Machine } from '../runtime/machine.ts';
import { type ProcessCrash, SimulatedProcess, TEST_PROCESS } from '../runtime/process.ts';
import type { CompleteDefinition } from './app-case.ts';
import { AppClient } from './client.ts';
import { crashed } from './client-violations.ts';
import { complete, preparationOf } from './commands.ts';
import { checkConnections, checkTransactions } from './final-checks.ts';
import { hostOf } from './host.ts';
import { Instance } from './instance.ts';
import { migrate } from './migrate.ts';
import { Observations } from './observations.ts';
import { runOwnCheck } from './own-check.ts';
import { checkClients } from './recovery/check-clients.ts';
import { CrashLoop } from './recovery/crash-loop.ts';
import { Recovery } from './recovery/recovery.ts';
import { isAboutRefusal, withRefusedConnections } from './refused-connections.ts';
import { checkSqlSucceeds } from './sql-succeeds.ts';
import { startFailure } from './start-failure.ts';

/** Limit of `setup`, of `start`, of `check`, and of the recovery after the last fault. */
const BOUND_US = 300 * SECOND_US;

/** One run of an application: its processes, its clients, and the order of its checks. */
export class AppRun<App> implements Embedding {
  readonly instances: readonly Instance<App>[];
  readonly observations: Observations;
  readonly machine: Machine;
  /** Runs the code of the definition itself: `request`, the stubs and `check`. */
  private readonly test: SimulatedProcess;
  /** Rejects if that code crashes. */
  private readonly testFailure: Promise<never>;
  private clients: readonly AppClient<App>[] = [];
  private clientsDone: Promise<unknown> = Promise.resolve();
  private readonly recovery: Recovery;
  private readonly crashLoop = new CrashLoop();
  private clientsStartUs = 0;
  private requests = 0;
  private restoreNode: (() => void) | undefined = undefined;

  constructor(
    private readonly definition: CompleteDefinition<App>,
    private readonly cluster: SimulatedCluster,
    profile: Profile,
    random: (label: string) => CaseRandom,
  ) {
    this.observations = new Observations(cluster, definition.skip ?? []);
    this.machine = new Machine(cluster, profile, random, this.observations);
    this.instances = instanceNames(definition.instances).map(
      (name) => new Instance(this.machine, name, definition, (...crash) => this.crashed(...crash)),
    );
    const isSkipped = definition.skip?.includes('recovers');
    this.recovery = new Recovery(isSkipped ? [] : this.instances.map(({ name }) => name));
    this.test = new SimulatedProcess(this.machine, TEST_PROCESS);
    this.testFailure = new Promise((_, reject) =>
      this.test.onDeath.add((crash) => reject(`the test's own code ${crash?.cause}`)),
    );
    this.testFailure.catch(() => {});
  }

  /** Size of the JavaScript that an instance loads; undefined until one has started. */
  codeBytes(): number | undefined {
    const process = this.instances[0]?.running?.process;
    return process && (process.child?.codeBytes() ?? 0);
  }

  drain(): Promise<void> {
    return this.machine.loop.drain();
  }

  takeLogs(): readonly LogLine[] {
    return this.machine.takeLogs();
  }

  eventsOf(check: string, variant?: string): readonly SequenceEvent[] {
    return this.observations.eventsOf(check, variant);
  }

  release(): void {
    this.machine.stop();
    this.restoreNode?.();
    this.restoreNode = undefined;
  }

  async setup(ctx: CaseContext): Promise<void> {
    const { definition, observations, machine } = this;
    observations.ctx = ctx;
    this.restoreNode = interceptNode();
    await machine.awaitLeaders();
    serveStubs(this.test, definition.stubs ?? {});
    const preparation = preparationOf(definition);
    if (preparation.length > 0) await migrate(preparation, machine, observations);
    const process = new SimulatedProcess(machine, 'setup');
    process.lingers = true;
    const setup = complete(process, () => definition.setup?.(hostOf(process, definition)));
    await this.started('setup', setup, process);
    for (const each of this.instances) {
      await this.started(`start of ${each.name}`, each.start(), each.process);
    }
    machine.watchNodes();
  }

  async run(ctx: CaseContext, deadline: Deadline): Promise<void> {
    const { definition, instances, observations, recovery } = this;
    const step = Math.min(definition.concurrency, instances.length);
    this.clientsStartUs = ctx.nowUs();
    this.clients = Array.from({ length: definition.concurrency }, (_, number) => {
      return new AppClient(ctx, {
        number,
        instances: instances.filter((_, at) => at % step === number % step),
        isFirst: number < step,
        recovery,
        pauseUs: definition.pauseMs * 1000,
        observations,
        nextRequest: (random) => this.nextRequest(random),
      });
    });
    this.clientsDone = Promise.all(this.clients.map((client) => client.run()));
    await Promise.race([this.clientsDone, this.testFailure, deadline.reached()]);
  }

  async finish(ctx: CaseContext): Promise<void> {
    const { definition, observations, machine, clients, instances } = this;
    this.recovery.healedUs = ctx.nowUs();
    await Promise.race([
      this.clientsDone,
      this.testFailure,
      this.crashLoop.found,
      ctx.sleepUs(BOUND_US),
    ]);
    for (const client of clients) client.stop();
    const ofClients = observations.guardOf('recovers');
    const hasRecovered =
      !this.crashLoop.isFound &&
      ofClients.run(() => checkClients(clients, this.recovery, machine, observations));
    observations.guardOf('answers').failure = ofClients.failure;
    await Promise.race([this.testFailure, ctx.sleepUs(definition.settleMs * 1000)]);
    await observations
      .guardOf('no-open-transaction')
      .runAsync(() => checkTransactions(machine, observations));
    const ofSql = observations.guardOf('sql-succeeds').run(() => this.checkSql());
    const examined = { ...this.examined(), ...(ofSql && { 'sql-succeeds': ofSql }) };
    await this.checkRows();
    const random = ctx.rng('app/probe');
    const isProbed = hasRecovered && !definition.skip?.includes('no-leaked-connection');
    const cases = isProbed
      ? await checkConnections(instances, observations, () => this.nextRequest(random))
      : 0;
    for (const instance of instances) instance.kill();
    await ctx.sleepUs(SECOND_US);
    observations.conclude({ ...examined, 'no-leaked-connection': { cases } });
  }

  private checkSql() {
    const { PORT: port } = this.definition.env ?? {};
    const ports = [...(this.instances[0]?.process?.servers.keys() ?? [])];
    return checkSqlSucceeds(this.observations, {
      fromUs: this.clientsStartUs,
      starts: this.starts,
      ports: ports.includes(Number(port)) ? [] : ports,
    });
  }

  /** Neither the test's own process nor that of the setup is an instance. */
  private get starts(): number {
    return this.machine.lives - 2;
  }

  private examined(): ExaminedRecord {
    const { statements, transactions, history, refusals } = this.observations;
    const processes = { cases: this.starts };
    const refused = refusals.size > 0 && {
      note: [...refusals].map((what) => `refused ${what}`).join('; '),
    };
    const hasCheck = this.definition.check !== undefined;
    return {
      sql: { cases: statements.length },
      repeatable: { ...processes, ...refused },
      'no-crash': processes,
      answers: { cases: history.length },
      recovers: this.crashLoop.isFound
        ? { cases: 0, note: 'an instance kept crashing' }
        : { cases: this.clients.length, note: this.recovery.note() },
      'no-open-transaction': { cases: transactions },
      'no-nested-begin': { cases: transactions },
      check: hasCheck ? { cases: history.length } : { cases: 0, note: 'the definition has none' },
    };
  }

  /** Runs in a simulated process, so that `Math.random` and `Date` follow the seed here too. */
  private nextRequest(random: CaseRandom): AppRequest<App> {
    const request = scopes.run({ process: this.test }, () =>
      this.definition.request(random, ++this.requests),
    );
    if (typeof request?.f === 'string' && typeof request.perform === 'function') return request;
    throw new Error('"request" must return an object with a name "f" and a function "perform"');
  }

  private async bounded(name: string, work: Promise<unknown>): Promise<void> {
    const late = this.cluster.sleep(BOUND_US).then(() => false);
    if (await Promise.race([work.then(() => true), late, this.testFailure])) return;
    const isCommand = name.startsWith('start') && typeof this.definition.start === 'string';
    throw `the ${name} did not ${isCommand ? 'listen on a port' : 'return'} within 5 min of virtual time`;
  }

  private async started(
    name: string,
    work: Promise<void>,
    process?: SimulatedProcess,
  ): Promise<void> {
    try {
      await this.bounded(name, work);
    } catch (error) {
      throw startFailure(error, process, this.observations);
    }
  }

  private crashed(process: SimulatedProcess, crash: ProcessCrash): void {
    const { observations } = this;
    if (observations.isProbing) return;
    const isHealed = this.cluster.nowUs() > this.recovery.healedUs;
    if (isHealed && !this.definition.skip?.includes('no-crash')) this.crashLoop.add();
    if (crash.cause.includes(NOT_SIMULATED))
      observations.unrepeatable(`${process.name} ${crash.cause}`);
    else if (isAboutRefusal(crash.cause, observations))
      observations.inconclusive(
        'repeatable',
        withRefusedConnections(`${process.name} ${crash.cause}`, observations),
      );
    else
      observations
        .guardOf('no-crash')
        .run(() =>
          observations.violated(
            'no-crash',
            crashed(process, crash, observations.statementsOf(process)),
          ),
        );
  }

  /** The instances are suspended meanwhile, so that all queries of the check see the same rows. */
  private async checkRows(): Promise<void> {
    const { check } = this.definition;
    if (check === undefined) return;
    const processes = this.instances.flatMap(({ process }) => process ?? []);
    for (const process of processes) process.suspend();
    await this.cluster.sleep(SECOND_US);
    await this.bounded('check', runOwnCheck(check, this.test, this.observations));
    for (const process of processes) process.resume();
  }
}
