import { type ChildProcess, spawn } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { chownSync, closeSync, mkdirSync, openSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa, execaSync } from 'execa';
import { UsageError } from '../../../base/usage-error.ts';
import type { Crash, LoggedPanic } from '../../../checker/contract/execution.ts';
import type { TargetKind } from '../../../nemesis/faults/targets.ts';
import { localOptions } from '../../../runner/mysql-client/open-session.ts';
import { createFile, removeOwn } from '../../../runner/store/claim/own-files.ts';
import { ClientLink } from '../connect/client-link.ts';
import { HTTP_ENDPOINTS, HTTP_PROBE_MS } from '../connect/components.ts';
import { httpCheck, PATIENT_MS, portCheck, sqlCheck } from '../connect/health-checks.ts';
import { type HealthCheck, HealthProbe } from '../connect/health-probe.ts';
import { describeCrash } from '../logs/crashes.ts';
import { ServerLog } from '../logs/server-log.ts';
import { fillIn, type ServerKind } from './cluster-file.ts';
import type { CoverageFolder } from './coverage-folder.ts';
import { FATAL_EXIT, namesOutage } from './failed-start.ts';
import type { Guard } from './guard.ts';
import { LastLines } from './last-lines.ts';
import { bootstrapFlags, type Login } from './login.ts';
import { WORK_FOLDER_VARIABLE } from './orphans.ts';
import { LOOPBACK } from './reserve-ports.ts';
import { Shutdown } from './shutdown.ts';
import { signalGroup } from './signal-group.ts';
import { StartProgress } from './start-progress.ts';
import { overrideConfig } from './tidb-config.ts';

const NOTICE_MS = 10_000;
const PREPARE_LIMIT_MS = 600_000;

/** TiDB waits 15 s for open transactions before it exits. */
const SAVE_COVERAGE_MS = 20_000;

const POLL_MS = 50;
const GROUP_POLL_MS = 250;
const LINES_QUOTED = 5;
/** Server programs are often only on root's PATH. */
const { PATH = '' } = process.env;
const PATHS = [PATH, '/usr/sbin', '/usr/local/sbin'].join(delimiter);

/** A server without a quorum still responds to statements that read no table. */
export const NEEDS_TABLE = 'SELECT 1 FROM mysql.db LIMIT 1';

export interface ServerSetup {
  readonly name: string;
  readonly kind: ServerKind;
  readonly component: TargetKind;
  readonly folder: string;
  /** Values of the `{placeholders}` in commands and files. */
  readonly values: ReadonlyMap<string, string>;
  readonly port: number;
  /** Undefined if the server does not speak SQL, and only its port is probed. */
  readonly login: Login | undefined;
  readonly guard: Guard;
  /** Only of a TiDB whose coverage is wanted. */
  readonly coverage?: CoverageFolder | undefined;
  readonly startTimeoutMs: number;
  /** Whether a server that it needs has been down since that time of `performance.now()`. */
  hadOutageSince(ms: number): boolean;
}

/** A server that Wavetank started: it can be killed, stopped, paused and restarted. */
export class ServerProcess {
  readonly name: string;
  readonly probe: HealthProbe;
  readonly link: ClientLink;
  readonly events = new EventEmitter<{ launch: [pid: number]; kill: [] }>();
  /** Whether it has got SIGSTOP. */
  isPaused = false;
  /** Whether its clock is being set. A tracer would undo a pause, or wait for its end. */
  isTraced = false;
  readonly log: ServerLog;
  private last = new LastLines();
  /** The number of crashes that its earlier processes have logged. */
  private earlierReports = 0;
  /** Every exit without a kill, except the postponed starts and the clean shutdowns. */
  readonly crashes: Crash[] = [];
  /** Starts that failed during an outage of the servers that it needs. */
  postponedStarts = 0;
  /** Whether a shutdown has timed out during such an outage. */
  hadBlockedShutdown = false;
  /** How it first exited without being killed, if it did. */
  exit: string | undefined = undefined;
  /** Starts that ended in an exit since it was last healthy. */
  failedStarts = 0;
  /** The last of the two statements that it executed, or may have. */
  membership: 'cut-off' | 'rejoin' = 'rejoin';
  private readonly account: ReturnType<typeof accountOf>;
  /** Lines that were read before they were asked for. */
  private readonly undrained: string[] = [];
  private configFlag: readonly string[] = [];
  private child: ChildProcess | undefined = undefined;
  private shutdown: Shutdown | undefined = undefined;
  private shouldRun = false;
  private isSecured = false;
  private launchedMs = 0;
  /** Variables of its environment, besides those of its kind. */
  environment: Readonly<Record<string, string>> = {};
  /** No health probe is sent to its HTTP port meanwhile: see `clock-offset.ts`. */
  isMeasured = false;
  private readonly fill = (text: string): string => fillIn(text, this.setup.values);

  constructor(readonly setup: ServerSetup) {
    const { name, kind, folder, port } = setup;
    this.name = name;
    this.link = new ClientLink(port);
    this.probe = this.createProbe();
    this.account = accountOf(kind['run-as']);
    this.log = new ServerLog(name).follow(join(folder, 'output.log'));
    if (kind.log !== undefined) this.log.follow(resolve(folder, this.fill(kind.log)));
    this.log.on('line', (line) => {
      this.last.add(line);
      this.undrained.push(line);
    });
  }

  /** The crash that its latest process has logged. */
  get report(): LoggedPanic | undefined {
    return this.log.crashes[this.earlierReports];
  }

  /** The cause of that crash, or else the end of its log. */
  get excerpt(): readonly string[] {
    return this.report === undefined ? this.last.lines : [this.report.value];
  }

  get speaksSql(): boolean {
    return this.setup.login !== undefined;
  }

  get isKilled(): boolean {
    return !this.shouldRun;
  }

  /** Whether the current process has responded, and still does. */
  get isServing(): boolean {
    return this.shouldRun && this.child !== undefined && this.probe.isHealthySince(this.launchedMs);
  }

  /** Its HTTP endpoint, if it is part of a TiDB cluster and its file names that port. */
  get http(): { readonly port: number; readonly path: string } | undefined {
    const { component, values } = this.setup;
    const endpoint = HTTP_ENDPOINTS[component];
    const port = endpoint && values.get(endpoint.port);
    return endpoint && port ? { port: Number(port), path: endpoint.path } : undefined;
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  hasAddress(address: string): boolean {
    const { kind, values } = this.setup;
    return kind.ports.some((port) => address.endsWith(`:${values.get(port)}`));
  }

  async prepare(): Promise<void> {
    const { folder, kind, guard } = this.setup;
    mkdirSync(folder, { mode: 0o700 });
    this.isSecured = false;
    for (const [name, text] of Object.entries(kind.files)) {
      createFile(join(folder, name), this.fill(text));
    }
    if (this.account !== undefined) chownSync(folder, this.account.uid, this.account.gid);
    if (kind.prepare === undefined) return;
    const [command = '', ...rest] = kind.prepare.map(this.fill);
    const preparing = execa(command, rest, {
      ...this.options(),
      all: true,
      reject: false,
      timeout: PREPARE_LIMIT_MS,
    });
    const result = await guard.watch(preparing);
    if (!result.failed) return;
    const output = (result.all ?? '').split('\n').slice(-LINES_QUOTED).join('\n');
    throw new UsageError(`--target: ${this.name}: ${result.shortMessage}\n${output}`);
  }

  /** @param alone whether no other server of the file is up */
  launch(alone: boolean): void {
    if (this.child !== undefined || this.probe.isStopped) return;
    const { folder, kind, guard } = this.setup;
    const words = [...kind.command, ...(alone ? kind['when-alone'] : [])];
    const [command = '', ...rest] = words.map(this.fill);
    // The socket would admit only the user that it runs as.
    const isRoot = this.setup.login?.user === 'root' && this.account === undefined;
    const secure = isRoot ? bootstrapFlags([command, ...rest]) : [];
    const log = openSync(join(folder, 'output.log'), 'a');
    // It writes to the file directly: a pipe would break if this process died.
    const child = spawn(command, [...rest, ...secure, ...this.configFlag], {
      ...this.options(),
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    if (this.setup.coverage) this.setup.coverage.launches++;
    this.shouldRun = true;
    this.launchedMs = performance.now();
    this.last = new LastLines();
    this.earlierReports = this.log.crashes.length;
    this.child = child;
    const { pid } = child;
    if (pid !== undefined) {
      guard.add(pid);
      this.events.emit('launch', pid);
    }
    const onExit = (how: string): void => {
      if (this.shutdown?.hasProcesses()) {
        setTimeout(onExit, GROUP_POLL_MS, how);
        return;
      }
      if (pid !== undefined) guard.forget(pid);
      this.noteExit(how);
      this.endShutdown();
      this.child = undefined;
    };
    const missing = `program ${command} not found: install it, or give its path`;
    child.on('error', ({ code, message }: NodeJS.ErrnoException) =>
      onExit(code === 'ENOENT' ? missing : message),
    );
    child.on('exit', (code, signal) => onExit(signal ?? `exit code ${code}`));
  }

  /** Starts a TiDB again in an empty folder, with some keys of its configuration changed. */
  async reinstall(config: Readonly<Record<string, number>>): Promise<string | undefined> {
    const { folder, kind } = this.setup;
    const outages = this.probe.downtimes.length;
    await this.saveCoverage(SAVE_COVERAGE_MS);
    this.kill();
    await this.untilExited();
    if (this.probe.isStopped) return 'the run has ended';
    removeOwn(folder);
    this.log.reopen();
    await this.prepare();
    this.configFlag = [overrideConfig(folder, kind.command.map(this.fill), config)];
    this.launch(false);
    const failure = await this.untilHealthy();
    // A planned restart is no outage.
    this.probe.downtimes.length = outages;
    return failure;
  }

  /** Resolves to undefined once the server responds, or to the reason why it does not. */
  async untilHealthy(say?: (text: string) => void): Promise<string | undefined> {
    const progress = new StartProgress(this.setup.startTimeoutMs);
    this.log.on('line', progress.add);
    return this.awaitStart(progress, say).finally(() => this.log.off('line', progress.add));
  }

  private async awaitStart(
    progress: StartProgress,
    say?: (text: string) => void,
  ): Promise<string | undefined> {
    for (let noticeMs = NOTICE_MS; !this.isServing; await sleep(POLL_MS)) {
      if (this.child === undefined) return this.exit ?? 'it exited';
      this.log.read();
      const elapsedMs = performance.now() - this.launchedMs;
      const failure = progress.failureAfter(elapsedMs);
      if (failure !== undefined) return failure;
      if (elapsedMs < noticeMs) continue;
      say?.(`${this.name} is still starting (${noticeMs / 1000} s)`);
      noticeMs += NOTICE_MS;
    }
    return undefined;
  }

  async untilExited(): Promise<void> {
    while (this.child !== undefined) await sleep(POLL_MS);
  }

  /** Executes the statement that the file has under that key. */
  async changeMembership(which: 'cut-off' | 'rejoin'): Promise<void> {
    const { kind, port, login } = this.setup;
    const sql = kind[which];
    if (sql === undefined || login === undefined) return;
    if (which === 'cut-off') this.membership = which;
    // The health probe shows whether it worked, and the injector retries.
    const session = await login.open(port).catch(() => undefined);
    if (await session?.execute(sql).catch(() => undefined)) this.membership = which;
    session?.close();
  }

  /** Sends SIGTERM to it and its children, and kills them if they do not exit in time. */
  terminate(): void {
    if (this.pid === undefined || this.isKilled) return;
    this.shouldRun = false;
    this.shutdown = new Shutdown(this.setup, this.pid);
    this.probe.markDown('stopped');
    this.signal('SIGTERM');
  }

  /**
   * Lets a build with coverage exit by itself, before a kill. The statements that hang on it may
   * disturb that shutdown, so it is not judged.
   */
  async saveCoverage(limitMs: number): Promise<void> {
    if (this.isKilled || this.child === undefined || !this.setup.coverage?.isInstrumented) return;
    this.log.flush();
    this.log.isMuted = true;
    this.shouldRun = false;
    this.signal('SIGTERM');
    const untilMs = performance.now() + limitMs;
    while (this.child !== undefined && performance.now() < untilMs) await sleep(POLL_MS);
    this.log.flush();
    this.log.isMuted = false;
  }

  /** Kills it and its children. */
  kill(): void {
    this.endShutdown();
    this.shouldRun = false;
    this.probe.markDown('killed');
    this.signal('SIGKILL');
    this.events.emit('kill');
  }

  /** Kills it for good. */
  retire(): void {
    this.probe.stop();
    this.kill();
  }

  signal(signal: NodeJS.Signals): void {
    this.isPaused = signal === 'SIGSTOP';
    if (this.pid !== undefined) signalGroup(this.pid, signal);
  }

  drainLog(sink: (line: string) => void): void {
    this.log.read();
    for (const line of this.undrained.splice(0)) sink(line);
  }

  private endShutdown(): void {
    this.hadBlockedShutdown ||= this.shutdown?.state === 'blocked';
    this.shutdown?.end();
    this.shutdown = undefined;
  }

  /** A server may give up its start while PD or the stores are down. The heal retries it. */
  private noteExit(how: string): void {
    const { component, hadOutageSince } = this.setup;
    const wasStarting = this.probe.healthyAtMs < this.launchedMs;
    this.log.flush();
    const { report, shutdown } = this;
    if (shutdown !== undefined) {
      const failure = shutdown.judge(how, report, this.last.lines);
      if (failure !== undefined) this.crashes.push(failure);
      return;
    }
    if (this.isKilled) {
      // The kill may have met a process that was already crashing.
      if (report !== undefined && !(wasStarting && namesOutage(FATAL_EXIT, report)))
        this.crashes.push(describeCrash(this.name, report));
      return;
    }
    // A process cannot log its SIGKILL.
    const crash = describeCrash(this.name, report, how, how === 'SIGKILL' ? [] : this.last.lines);
    const hasGivenUp = wasStarting && component !== 'server' && namesOutage(how, crash);
    if (hasGivenUp && hadOutageSince(this.launchedMs)) {
      this.postponedStarts++;
      return;
    }
    this.crashes.push(crash);
    this.exit ??= how;
    this.failedStarts = wasStarting ? this.failedStarts + 1 : 0;
  }

  private createProbe(): HealthProbe {
    const check = this.healthCheck();
    const isHttp = !this.speaksSql && this.http !== undefined;
    const run = async (): Promise<void> => {
      // A process accepts connections for a moment after SIGKILL.
      if (this.isKilled) throw new Error('killed');
      if (!this.isSecured) await this.setup.login?.secure(this.setup.port, this.setup.folder);
      this.isSecured = true;
      if (!(isHttp && this.isMeasured && this.isServing)) await check.run();
    };
    return new HealthProbe(this.name, { ...check, run }, isHttp ? HTTP_PROBE_MS : undefined);
  }

  private healthCheck(): HealthCheck {
    const {
      http,
      setup: { component, port, login },
    } = this;
    if (login === undefined) {
      const endpoint = { host: LOOPBACK, port: http?.port ?? port };
      return http ? httpCheck(endpoint, http.path) : portCheck(endpoint);
    }
    const options = (timeoutMs?: number) => () => ({
      ...localOptions(port, login.user, timeoutMs),
      password: login.password,
      stream: () => this.link.open(),
    });
    // TiDB holds no data, so a table would only show whether its stores are slow.
    return component === 'tidb'
      ? sqlCheck(options(PATIENT_MS), 'SELECT 1')
      : sqlCheck(options(), NEEDS_TABLE);
  }

  private options() {
    const { kind, folder, coverage } = this.setup;
    const env: NodeJS.ProcessEnv = { ...process.env, PATH: PATHS, ...this.environment };
    for (const [name, text] of Object.entries(kind.environment)) env[name] = this.fill(text);
    if (coverage) Object.assign(env, { GOCOVERDIR: coverage.path });
    env[WORK_FOLDER_VARIABLE] = dirname(folder);
    return { env, cwd: folder, detached: true, ...this.account };
  }
}

/** The user to run a server as; undefined for our own, since only root can switch. */
function accountOf(name: string | undefined) {
  if (name === undefined || process.getuid?.() !== 0) return undefined;
  const [uid, gid] = ['-u', '-g'].map((flag) => {
    const { stdout, exitCode } = execaSync('id', [flag, name], { reject: false });
    if (exitCode === 0) return Number(stdout);
    throw new UsageError(`--target: user "${name}" does not exist`);
  }) as [number, number];
  return { uid, gid };
}
