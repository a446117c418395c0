import type { ChildProcess } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Crash, LoggedPanic } from '../../../checker/contract/execution.ts';
import { removeOwn } from '../../../runner/store/claim/own-files.ts';
import { ClientLink } from '../connect/client-link.ts';
import { HTTP_PROBE_MS } from '../connect/components.ts';
import { HealthProbe } from '../connect/health-probe.ts';
import { describeCrash } from '../logs/crashes.ts';
import { ServerLog } from '../logs/server-log.ts';
import { FATAL_EXIT, namesOutage } from './failed-start.ts';
import { LastLines } from './last-lines.ts';
import { type HealthEndpoint, healthCheckOf, httpEndpointOf } from './server-health.ts';
import { ServerProgram } from './server-program.ts';
import type { ServerSetup } from './server-setup.ts';
import { Shutdown } from './shutdown.ts';
import { signalGroup } from './signal-group.ts';
import { StartProgress } from './start-progress.ts';

const NOTICE_MS = 10_000;
/** TiDB waits 15 s for open transactions before it exits. */
const SAVE_COVERAGE_MS = 20_000;
const POLL_MS = 50;
const GROUP_POLL_MS = 250;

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
  private readonly program: ServerProgram;
  /** Lines that were read before they were asked for. */
  private readonly undrained: string[] = [];
  private child: ChildProcess | undefined = undefined;
  private shutdown: Shutdown | undefined = undefined;
  private shouldRun = false;
  private isSecured = false;
  private launchedMs = 0;
  /** Variables of its environment, besides those of its kind. */
  environment: Readonly<Record<string, string>> = {};
  /** No health probe is sent to its HTTP port meanwhile: see `clock-offset.ts`. */
  isMeasured = false;

  constructor(readonly setup: ServerSetup) {
    const { name, port } = setup;
    this.name = name;
    this.link = new ClientLink(port);
    this.probe = this.createProbe();
    this.program = new ServerProgram(setup);
    this.log = new ServerLog(name);
    for (const file of this.program.logFiles) this.log.follow(file);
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

  get http(): HealthEndpoint | undefined {
    return httpEndpointOf(this.setup);
  }

  get pid(): number | undefined {
    return this.child?.pid;
  }

  hasAddress(address: string): boolean {
    const { kind, values } = this.setup;
    return kind.ports.some((port) => address.endsWith(`:${values.get(port)}`));
  }

  prepare(): Promise<void> {
    this.isSecured = false;
    return this.program.prepare(this.environment);
  }

  /** @param alone whether no other server of the file is up */
  launch(alone: boolean): void {
    if (this.child !== undefined || this.probe.isStopped) return;
    const { guard } = this.setup;
    const child = this.program.start(alone, this.environment);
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
    const missing = `program ${child.spawnfile} not found: install it, or give its path`;
    child.on('error', ({ code, message }: NodeJS.ErrnoException) =>
      onExit(code === 'ENOENT' ? missing : message),
    );
    child.on('exit', (code, signal) => onExit(signal ?? `exit code ${code}`));
  }

  /** Starts a TiDB again in an empty folder, with some keys of its configuration changed. */
  async reinstall(config: Readonly<Record<string, number>>): Promise<string | undefined> {
    const outages = this.probe.downtimes.length;
    // A statement that hangs would delay the exit for the whole limit.
    const isRead = this.pid !== undefined && this.setup.coverage?.readBeforeKill(this.pid);
    if (!isRead) await this.saveCoverage(SAVE_COVERAGE_MS);
    this.kill();
    await this.untilExited();
    if (this.probe.isStopped) return 'the run has ended';
    removeOwn(this.setup.folder);
    this.log.reopen();
    await this.prepare();
    this.program.configure(config);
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
    const check = healthCheckOf(this.setup, this.link);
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
}
