import { UsageError } from '../../../base/usage-error.ts';
import { capabilitiesOf } from '../../../cases/index.ts';
import { ConnectionLost } from '../../../cluster/shared/errors.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import type { FaultPlan } from '../../../nemesis/plan/plan.ts';
import type { Loaded } from '../../../runner/run/load-definitions.ts';
import type { HealthProbe } from '../connect/health-probe.ts';
import { MysqlSource } from '../connect/mysql-source.ts';
import { passwordFor } from '../connect/password.ts';
import { assertAdminCheck, PRIVILEGES, PrivilegeError } from '../connect/privileges.ts';
import { freeConnections, readServerVersion, type ServerVersion } from '../connect/server-info.ts';
import type { TestDatabase } from '../connect/test-database.ts';
import { type Diagnosis, failed, ok, skipped, subjectOf, warning } from '../fault/diagnosis.ts';
import type { FaultHit } from '../logs/unplanned-exits.ts';
import { acquireDatabase } from '../open-world.ts';
import type { RealTarget } from '../real-target.ts';
import { caseOnServer } from '../run/assemble-target.ts';
import { connectToAll } from '../start/addressed-servers.ts';
import { undoLeftovers } from '../start/existing/undo-journal.ts';
import type { Servers } from '../start/servers.ts';
import { tryFault } from './try-fault.ts';

/** Time for a server's first response, and for all of them to be healthy again after a fault. */
const RESPONSE_MS = 6_000;
const RECOVERY_MS = 60_000;

export interface PreflightRequest extends Loaded {
  readonly target: RealTarget;
  /** The plan of the run; absent: every kind of fault that the target supports is tried. */
  readonly plan: FaultPlan | undefined;
  /** Also injects faults whose undo command fails on a healthy server. */
  readonly force: boolean;
  say(text: string): void;
  stopping(): boolean;
}

/**
 * Checks everything that a run on real servers needs, and continues past each problem as far as
 * that is safe, so that one pass names all of them. Leaves the servers as it found them.
 */
export async function preflight(request: PreflightRequest): Promise<readonly Diagnosis[]> {
  const { target, options, say } = request;
  const password = passwordFor(target, options.passwordFile);
  await undoLeftovers(say);
  let servers: Servers;
  try {
    servers = await target.open(request);
  } catch (error) {
    return [failure('servers', error)];
  }
  try {
    const source = new MysqlSource(servers.address, servers.password ?? password);
    return await new Preflight(request, servers, source).run();
  } finally {
    await servers.stop();
  }
}

class Preflight {
  private readonly rows: Diagnosis[] = [];
  /** They explain the restarts of their servers. */
  private readonly injected: FaultHit[] = [];
  private database: TestDatabase | undefined = undefined;
  private probes: readonly HealthProbe[] = [];
  /** Why it is not safe to inject (more) faults. */
  private obstacle: string | undefined = undefined;

  constructor(
    private readonly request: PreflightRequest,
    private readonly servers: Servers,
    private readonly source: MysqlSource,
  ) {}

  async run(): Promise<readonly Diagnosis[]> {
    const { servers, rows } = this;
    const plan = this.request.plan ?? { faults: (await servers.sampleFaults?.()) ?? [] };
    let inspected: readonly Diagnosis[] = [];
    await this.step('servers', async () => {
      const isSample = this.request.plan === undefined;
      inspected = (await servers.inspect?.({ plan, isSample })) ?? [];
      rows.push(...inspected.filter(({ fault }) => fault === undefined));
      await servers.prepare?.(plan);
    });
    try {
      await this.step('connection', () => this.checkSql());
      if (this.obstacle === undefined) await this.checkHealth();
      for (const fault of this.trialsOf(plan, inspected)) {
        const known = inspected.find((each) => each.fault === fault);
        rows.push(known ?? (await this.checkFault(fault)));
      }
    } finally {
      await this.cleanUp();
    }
    const { crashes = [], blindSpot } =
      servers.uptime?.({ faults: this.injected, exits: [] }) ?? {};
    rows.push(...crashes.map(({ description }) => failed('crashes', description)));
    if (blindSpot !== undefined) rows.push(failed('crashes', blindSpot));
    return rows;
  }

  /** A step that fails rules out faults, unless it only lacks a privilege. */
  private async step(subject: string, work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      const lacksPrivilege = error instanceof PrivilegeError;
      this.rows.push(failure(lacksPrivilege ? 'privileges' : subject, error));
      if (!lacksPrivilege) this.obstacle ??= `fix "${subject}" first`;
    }
  }

  private async checkSql(): Promise<void> {
    const { source, servers, rows, request } = this;
    const sessions = await connectToAll(source, servers.address, RESPONSE_MS, request.stopping);
    const version = await readServerVersion(sessions[0]);
    rows.push(ok('connection', `${version.name} as ${servers.address.user}`));
    this.checkCase(version, await freeConnections(sessions[0], version));
    await this.step('database', () => this.checkDatabase(sessions, version));
    source.closeSessions();
  }

  private checkCase(version: ServerVersion, connections: number): void {
    const { options, kind } = this.request;
    try {
      const { name, settings } = caseOnServer(options, kind, version, connections);
      const clients = new Map(settings).get('concurrency');
      this.rows.push(ok('case', clients === undefined ? name : `${name} with ${clients} clients`));
    } catch (error) {
      this.rows.push(failure('case', error));
    }
    const { onEmbeddedStore } = capabilitiesOf(options.case);
    if (onEmbeddedStore && version.hasEmbeddedStore) {
      this.rows.push(warning('storage engine', onEmbeddedStore));
    }
  }

  private async checkDatabase(sessions: [Session, ...Session[]], { product }: ServerVersion) {
    const database = await acquireDatabase(this.source, this.servers.address, sessions);
    this.database = database;
    this.rows.push(ok('database', `${database.name} is free, and holds no other tables`));
    const needsSuper = product === 'TiDB' && capabilitiesOf(this.request.options.case).checksTable;
    if (needsSuper) await assertAdminCheck(sessions[0], database.ownerTable);
    this.rows.push(ok('privileges', needsSuper ? `${PRIVILEGES}, SUPER` : PRIVILEGES));
  }

  private async checkHealth(): Promise<void> {
    this.probes = this.servers.watch(this.source);
    const down = await this.unhealthyAfter(RESPONSE_MS);
    for (const { name, lastError } of down) this.rows.push(failed(`health of ${name}`, lastError));
    if (down.length === 0) this.rows.push(ok('health', 'every server responds to its probe'));
    else this.obstacle ??= 'not every server is healthy';
  }

  private async unhealthyAfter(timeoutMs: number): Promise<HealthProbe[]> {
    const healthy = await Promise.all(this.probes.map((probe) => probe.becomesHealthy(timeoutMs)));
    return this.probes.filter((_, i) => !healthy[i]);
  }

  /**
   * Of a plan, one fault for each kind of fault and of node; preferably one with a known problem.
   */
  private trialsOf(
    { faults }: FaultPlan,
    inspected: readonly Diagnosis[],
  ): readonly PlannedFault[] {
    if (this.request.plan === undefined) return faults;
    const trials = new Map<string, PlannedFault>();
    for (const fault of [...inspected.flatMap((each) => each.fault ?? []), ...faults]) {
      const node = this.servers.nodes.find(({ name }) => name === fault.target);
      const { scheduler = '' } = fault.parameters;
      const key = `${fault.fault} ${node?.kind} ${scheduler}`;
      if (!trials.has(key)) trials.set(key, fault);
    }
    return [...trials.values()];
  }

  private async checkFault(fault: PlannedFault): Promise<Diagnosis> {
    const { force, say, stopping } = this.request;
    const subject = subjectOf(fault);
    if (stopping()) this.obstacle ??= 'interrupted';
    if (this.obstacle !== undefined) return skipped(subject, this.obstacle);
    say(`trying ${subject}`);
    // A broken undo has to be found before there is anything to undo.
    const undoFailure = force ? undefined : await this.servers.rehearseUndo?.(fault);
    if (undoFailure !== undefined) {
      return failed(
        subject,
        `not injected, because its undo fails (${undoFailure}): fix the command, ` +
          'or add --force if it fails only when there is nothing to undo',
      );
    }
    if ((await this.unhealthyAfter(RECOVERY_MS)).length > 0) {
      this.obstacle = 'not every server has recovered';
      return failed(subject, this.obstacle);
    }
    const { diagnosis, isRestored } = await tryFault(this.servers, fault, stopping, this.injected);
    if (!isRestored) this.obstacle = `${subject} has not been healed`;
    return diagnosis;
  }

  private async cleanUp(): Promise<void> {
    const { servers, database, source } = this;
    await servers.restore?.();
    for (const probe of this.probes) probe.stop();
    if (
      database !== undefined &&
      !this.request.target.isDisposable &&
      !(await database.release('acquired'))
    ) {
      this.rows.push(warning('cleanup', `could not remove ${database.ownerTable}`));
    }
    source.close();
    await servers.stop();
  }
}

/** Rethrows an error that is not for the user to fix. */
function failure(subject: string, error: unknown): Diagnosis {
  if (!(error instanceof UsageError || error instanceof ConnectionLost)) throw error;
  return failed(subject, error.message.replace(/^--target: /, ''));
}
