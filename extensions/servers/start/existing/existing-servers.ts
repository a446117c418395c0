import { tmpdir } from 'node:os';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { parametersOf } from '../../../../nemesis/faults/fault-kinds.ts';
import type { ArmedFault, NotNow } from '../../../../nemesis/inject/index.ts';
import { type Address, parseAddress } from '../../../../runner/settings/address.ts';
import { removeOwn } from '../../../../runner/store/claim/own-files.ts';
import { HTTP_ENDPOINTS, HTTP_PROBE_MS } from '../../connect/components.ts';
import { httpCheck, portCheck } from '../../connect/health-checks.ts';
import { HealthProbe } from '../../connect/health-probe.ts';
import type { MysqlSource } from '../../connect/mysql-source.ts';
import { PD_ROOT, PdApi, type SchedulerJournal } from '../../connect/pd-api.ts';
import { cannotInject, type Diagnosis, subjectOf } from '../../fault/diagnosis.ts';
import { faultsSupportedBy, sampleFault } from '../../fault/fault-support.ts';
import { inspectKeepUp, keepUpRefusal } from '../../fault/keep-up.ts';
import { armPdFault, inspectPd, samplePdFaults } from '../../fault/pd/pd-faults.ts';
import { addressOfMember, PdRoles } from '../../fault/pd/pd-roles.ts';
import type { LogPositions } from '../../logs/log-positions.ts';
import type { ServerLog } from '../../logs/server-log.ts';
import type { ServerHistory } from '../../logs/unplanned-exits.ts';
import type { KeepUpLimit } from '../../process/cluster-file.ts';
import { createWorkFolder } from '../../process/orphans.ts';
import { nameOf } from '../addressed-servers.ts';
import type { Intent, Servers, ServersUptime } from '../servers.ts';
import { CommandFault } from './command-fault.ts';
import { LogCollector } from './log-collector.ts';
import { isInstalled, runCommand } from './run-command.ts';
import {
  commandFor,
  commandProblem,
  type ExistingServer,
  existingNodes,
  existingServers,
  type ServersFile,
} from './servers-file.ts';
import { type UndoCommand, UndoJournal } from './undo-journal.ts';
import { UptimeWatch } from './uptime-watch.ts';

const ALIVE_INTERVAL_MS = 1000;
const ALIVE_LIMIT_MS = 5000;
const DELETE_LIMIT_MS = 15_000;

/** A script that sends DELETE to its arguments until one responds with success or 404. */
const DELETE_SCRIPT = `(async () => {
  for (const url of process.argv.slice(1)) {
    const request = { method: 'DELETE', signal: AbortSignal.timeout(4000) };
    const status = await new Promise((resolve) => {
      require('node:http').request(url, request, (response) => resolve(response.statusCode))
        .on('error', resolve).end();
    });
    if (status === 200 || status === 404) process.exit(0);
  }
  process.exit(1);
})()`;

/** Existing servers, into which faults are injected by the commands in their file. */
export class ExistingServers implements Servers {
  readonly address: Address;
  readonly nodes: Servers['nodes'];
  private readonly journal: UndoJournal;
  private readonly servers: readonly ExistingServer[];
  private readonly collector: LogCollector;
  readonly pd: PdApi | undefined;
  private readonly roles: PdRoles;
  private readonly probes = new Map<string, HealthProbe>();
  /** Of the SQL servers without a log, which would show a start. */
  private readonly uptimes = new Map<string, UptimeWatch>();
  private readonly started: CommandFault[] = [];
  private readonly lines: [node: string, line: string][] = [];
  private stopping: Promise<void> | undefined = undefined;

  constructor(
    private readonly file: ServersFile,
    private readonly say: (text: string) => void,
    positions?: LogPositions,
  ) {
    this.address = parseAddress(file.address);
    this.nodes = existingNodes(file);
    this.servers = existingServers(file);
    this.journal = new UndoJournal();
    const sink = (node: string, line: string): void => void this.lines.push([node, line]);
    this.collector = new LogCollector(this.servers, this.journal.folder, sink, positions);
    const pd = file['pd-api'];
    this.pd = pd === undefined ? undefined : new PdApi(pd, schedulerJournal(this.journal, pd));
    const members = this.nodes.filter(({ kind }) => kind === 'pd').map(({ name }) => name);
    this.roles = new PdRoles(
      this.pd,
      members,
      (member) =>
        this.nodeAt(addressOfMember(member)) ?? members.find((name) => name === member.name),
    );
  }

  /** Each fault of each kind of server, on the first server of that kind. */
  async sampleFaults(): Promise<readonly PlannedFault[]> {
    const byCommand = Object.values(this.file.servers).flatMap(({ running, faults }) => {
      const [first] = Object.keys(running);
      const defined = faultsSupportedBy('command').filter((fault) => fault in faults);
      return first === undefined ? [] : defined.map((fault) => sampleFault(fault, first));
    });
    return this.pd === undefined ? byCommand : [...byCommand, ...samplePdFaults()];
  }

  async inspect({ plan, isSample }: Intent): Promise<readonly Diagnosis[]> {
    const problems = plan.faults.flatMap((fault) => {
      const problem = commandProblem(fault, this.file) ?? this.missingProgram(fault);
      return problem === undefined ? [] : [cannotInject(fault, problem)];
    });
    const [logs, pd] = await Promise.all([this.collector.start(), inspectPd(this.pd, plan)]);
    return [
      ...logs,
      ...pd,
      ...(isSample ? [] : inspectKeepUp(this.keepUpLimits(), plan)),
      ...problems,
    ];
  }

  nodeAt(address: string): string | undefined {
    return this.servers.find(({ endpoint }) => endpoint && nameOf(endpoint) === address)?.name;
  }

  watch(source: MysqlSource): readonly HealthProbe[] {
    for (const server of this.servers) this.probes.set(server.name, this.probeOf(server, source));
    for (const { name, endpoint, alive, log } of this.servers)
      if (endpoint !== null && alive === undefined && log === undefined)
        this.uptimes.set(name, new UptimeWatch(source.optionsFor(endpoint)));
    return [...this.probes.values()];
  }

  async rehearseUndo(planned: PlannedFault): Promise<string | undefined> {
    const undo = this.commandsOf(planned)?.undo;
    return undo && (await runCommand(undo, this.journal.folder)).failure;
  }

  arm(planned: PlannedFault): ArmedFault | NotNow {
    const byPd = armPdFault(this.pd, planned);
    if (byPd !== undefined) return byPd;
    const resolved = this.roles.resolve(planned);
    if (typeof resolved === 'string') return resolved;
    const { fault, target } = resolved;
    const probe = this.probes.get(target);
    const commands = this.commandsOf(resolved);
    if (!probe || !commands) return `${target} has no command for ${fault}`;
    return new CommandFault({
      ...commands,
      fault,
      server: target,
      probe,
      journal: this.journal,
      admit: (armed) => this.admit(armed),
      isOutageExpected: () => this.isOutageExpected(),
      log: (line) => void this.lines.push([target, line]),
    });
  }

  get logs(): readonly ServerLog[] {
    return [...this.collector.logs.keys()];
  }

  /** The output of fault commands and, once the servers are stopped, their logs. */
  drainLogs(sink: (node: string, line: string) => void): void {
    for (const [node, line] of this.lines.splice(0)) sink(node, line);
  }

  /** A server is given time to recover from a long fault. */
  isGone(source: MysqlSource): boolean {
    return source.isDead() && !this.isOutageExpected();
  }

  async restore(): Promise<void> {
    for (const fault of this.started.splice(0)) {
      const problem = await fault.restore();
      if (problem !== undefined) this.say(`warning: ${problem}`);
    }
  }

  stop(): Promise<void> {
    this.stopping ??= this.cleanUp();
    return this.stopping;
  }

  async lookAgain(): Promise<void> {
    const folder = createWorkFolder();
    await this.collector.collectAgain(folder);
    removeOwn(folder);
    const looks = this.servers.map(async (server) => {
      const hasRestarted = await this.uptimes.get(server.name)?.hasRestartedAgain();
      if (hasRestarted || (await this.hasClosedPort(server)))
        this.collector.addLateExit(server.name);
    });
    await Promise.all(looks);
  }

  /** Whether a server refuses connections on the port on which its probe has last reached it. */
  private async hasClosedPort({ name, endpoint, alive }: ExistingServer): Promise<boolean> {
    const isProbedByPort = alive === undefined || alive[0] === 'port';
    if (endpoint === null || !isProbedByPort || !this.probes.get(name)?.isHealthy) return false;
    return portCheck(endpoint)
      .run()
      .then(
        () => false,
        (error: NodeJS.ErrnoException) => error.code === 'ECONNREFUSED',
      );
  }

  uptime(history?: ServerHistory): ServersUptime {
    return this.collector.uptime(history);
  }

  private async cleanUp(): Promise<void> {
    await this.restore();
    for (const probe of this.probes.values()) probe.stop();
    for (const name of (await this.pd?.restore()) ?? []) {
      this.say(`warning: could not remove ${name} from PD; the next start retries`);
    }
    await this.collector.collect();
    const restarts = [...this.uptimes].map(async ([name, watch]) => {
      if (await watch.hasRestarted()) this.collector.restarted.add(name);
    });
    await Promise.all(restarts);
    this.journal.close();
  }

  private isOutageExpected(): boolean {
    return this.started.some(({ mayCauseOutage }) => mayCauseOutage);
  }

  private commandsOf(planned: PlannedFault) {
    const server = this.servers.find(({ name }) => name === planned.target);
    const commands = server?.faults[planned.fault];
    if (server === undefined || commands === undefined) return undefined;
    const command = (words: readonly string[]) =>
      commandFor(server, words, commands.limit / 1000, parametersOf(planned));
    const undo = commands.undo && { ...command(commands.undo), fault: subjectOf(planned) };
    return { do: command(commands.do), undo };
  }

  private missingProgram(planned: PlannedFault): string | undefined {
    for (const [key, command] of Object.entries(this.commandsOf(planned) ?? {})) {
      if (command === undefined || isInstalled(command)) continue;
      return `${key}: program ${command.words[0]} not found: install it, or give its path`;
    }
    return undefined;
  }

  private keepUpLimits(): KeepUpLimit[] {
    const { file, nodes } = this;
    const ofKinds = Object.values(file.servers).map((kind) => ({
      servers: Object.keys(kind.running),
      least: kind['keep-up'],
    }));
    return [{ servers: nodes.map(({ name }) => name), least: file['keep-up'] }, ...ofKinds];
  }

  private admit(fault: CommandFault): NotNow | undefined {
    const active = this.started.filter(({ stopsServer, isUndone }) => stopsServer && !isUndone);
    const down = new Set(active.map(({ hit }) => hit));
    if (fault.stopsServer && down.has(fault.hit)) return 'another fault has already stopped it';
    const isUp = (name: string): boolean =>
      this.probes.get(name)?.isHealthy === true && !down.has(name);
    const refusal = keepUpRefusal(this.keepUpLimits(), fault.hit, isUp);
    if (refusal !== undefined) return refusal;
    this.started.push(fault);
    return undefined;
  }

  private probeOf(server: ExistingServer, source: MysqlSource): HealthProbe {
    const { name, endpoint, alive } = server;
    if (endpoint !== null && alive === undefined) return source.probeOf(endpoint, name);
    if (endpoint !== null && alive?.[0] === 'port') {
      const http = HTTP_ENDPOINTS[server.kind];
      if (http === undefined) return new HealthProbe(name, portCheck(endpoint));
      return new HealthProbe(name, httpCheck(endpoint, http.path), HTTP_PROBE_MS);
    }
    const command = commandFor(server, alive ?? [], ALIVE_LIMIT_MS);
    const run = async (): Promise<void> => {
      const { failure } = await runCommand(command, this.journal.folder);
      if (failure !== undefined) throw new Error(failure);
    };
    return new HealthProbe(name, { run }, ALIVE_INTERVAL_MS);
  }
}

/** PD keeps a scheduler until it is removed, so its removal is an undo command like any other. */
function schedulerJournal(journal: UndoJournal, addresses: string): SchedulerJournal {
  const removals = new Map<string, UndoCommand>();
  return {
    adding(name) {
      if (removals.has(name)) return;
      const path = `${PD_ROOT}/schedulers/${encodeURIComponent(name)}`;
      const urls = addresses.split(',').map((member) => `http://${member}${path}`);
      const words = [process.execPath, '-e', DELETE_SCRIPT, ...urls];
      const removal = {
        fault: `scheduler ${name}`,
        words,
        limitMs: DELETE_LIMIT_MS,
        cwd: tmpdir(),
      };
      removals.set(name, removal);
      journal.add(removal);
    },
    removed(name) {
      const removal = removals.get(name);
      if (removal !== undefined) journal.remove(removal);
      removals.delete(name);
    },
  };
}
