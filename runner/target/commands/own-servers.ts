import { tmpdir } from 'node:os';
import type { PlannedFault } from '../../../nemesis/fault.ts';
import type { ArmedFault, NotNow } from '../../../nemesis/inject/index.ts';
import { type Address, parseAddress } from '../../settings/address.ts';
import type { MysqlSource } from '../mysql-source.ts';
import { PD_ROOT, PdApi } from '../pd/pd-api.ts';
import { PD_FAULTS } from '../pd/pd-faults.ts';
import { byPort, Pulse } from '../pulse.ts';
import type { Servers } from '../real-world.ts';
import { CommandFault } from './command-fault.ts';
import { type Owed, OwedCommands } from './owed-commands.ts';
import { type Command, runCommand } from './run-command.ts';
import {
  fillAll,
  type RunningFile,
  type RunningServer,
  runningNodes,
  runningServers,
} from './running-file.ts';

/** A command says whether a server is up: so often, and in this time. */
const ALIVE_EVERY_MS = 1000;
const ALIVE_LIMIT_MS = 5000;

/** Script that removes a thing by HTTP, and is content where there is none. */
const DELETE =
  "fetch(process.argv[1], { method: 'DELETE' })" +
  '.then(({ ok, status }) => process.exit(ok || status === 404 ? 0 : 1))';

/** Servers that run already, to which faults are done by the commands in their file. */
export class OwnServers implements Servers {
  readonly address: Address;
  readonly nodes: Servers['nodes'];
  private readonly owed = new OwedCommands();
  private readonly servers: readonly RunningServer[];
  private readonly pulses = new Map<string, Pulse>();
  private readonly begun: CommandFault[] = [];
  private readonly schedulers = new Set<Owed>();
  private readonly lines: [node: string, line: string][] = [];
  private readonly pd: PdApi | undefined;

  constructor(
    private readonly file: RunningFile,
    private readonly say: (text: string) => void,
  ) {
    this.address = parseAddress(file.address);
    this.nodes = runningNodes(file);
    this.servers = runningServers(file);
    this.pd = file['pd-api'] === undefined ? undefined : new PdApi(file['pd-api']);
  }

  watch(source: MysqlSource): readonly Pulse[] {
    for (const server of this.servers) this.pulses.set(server.name, this.pulseOf(server, source));
    return [...this.pulses.values()];
  }

  /** The output of the commands, with the server that they were for. */
  drainLogs(sink: (node: string, line: string) => void): void {
    for (const [node, line] of this.lines.splice(0)) sink(node, line);
  }

  /** A server that a fault had down for long is given time to come back. */
  isGone(source: MysqlSource): boolean {
    return source.isDead() && this.begun.every(({ isLongOver }) => isLongOver);
  }

  arm(planned: PlannedFault): ArmedFault | NotNow {
    const { fault, target } = planned;
    const askPd = PD_FAULTS[fault];
    if (askPd && this.pd) return this.owing(askPd(this.pd, planned), planned);
    const server = this.servers.find(({ name }) => name === target);
    const pulse = this.pulses.get(target);
    const commands = server?.faults[fault];
    if (!server || !pulse || !commands) return `there is no ${fault} for ${target}`;
    const command = (words: readonly string[]): Command => ({
      words: fillAll(words, server, planned),
      limitMs: commands.limit / 1000,
      cwd: process.cwd(),
    });
    return new CommandFault({
      fault,
      hit: target,
      pulse,
      owed: this.owed,
      do: command(commands.do),
      undo: commands.undo && { ...command(commands.undo), fault: `${fault} ${target}` },
      begin: (fault) => this.begin(fault),
      log: (line) => void this.lines.push([target, line]),
    });
  }

  /** PD keeps a scheduler until somebody removes it. */
  private owing(armed: ArmedFault, { parameters: { scheduler } }: PlannedFault): ArmedFault {
    const [member] = this.file['pd-api']?.split(',') ?? [];
    if (scheduler === undefined) return armed;
    const removal: Owed = {
      fault: `scheduler ${scheduler}`,
      words: [process.execPath, '-e', DELETE, `http://${member}${PD_ROOT}/schedulers/${scheduler}`],
      limitMs: ALIVE_LIMIT_MS,
      cwd: tmpdir(),
    };
    const inject = (): ReturnType<ArmedFault['inject']> => {
      this.owed.add(removal);
      this.schedulers.add(removal);
      return armed.inject();
    };
    return { ...armed, inject };
  }

  /** Takes note of a fault that is about to begin, or says why it cannot. */
  private begin(fault: CommandFault): NotNow | undefined {
    const held = this.begun.filter(({ silences, isUndone }) => silences && !isUndone);
    const down = new Set(held.map(({ hit }) => hit));
    if (fault.silences && down.has(fault.hit)) return 'another fault has it down';
    const up = [...this.pulses.values()].filter(({ answers, name }) => answers && !down.has(name));
    if (up.length <= this.file['keep-up']) return 'no other server could be spared';
    this.begun.push(fault);
    return undefined;
  }

  async mend(): Promise<void> {
    if ((await this.pd?.restore()) === true) {
      for (const removal of this.schedulers) this.owed.paid(removal);
    }
    for (const fault of this.begun.splice(0)) {
      if (await fault.settle()) continue;
      this.say(
        `${fault.hit} is still under a fault: ${fault.trouble()}; the next start tries again`,
      );
    }
  }

  async stop(): Promise<void> {
    await this.mend();
    this.owed.close();
  }

  private pulseOf(server: RunningServer, source: MysqlSource): Pulse {
    const { name, place, alive } = server;
    if (place !== null && alive === undefined) return source.pulseOf(place, name);
    if (place !== null && alive?.[0] === 'port') return new Pulse(name, byPort(place));
    const words = fillAll(alive ?? [], server, { parameters: {} });
    const command = { words, limitMs: ALIVE_LIMIT_MS, cwd: process.cwd() };
    const ask = async (): Promise<void> => {
      const { failure } = await runCommand(command, this.owed.folder);
      if (failure !== undefined) throw new Error(failure);
    };
    return new Pulse(name, { ask }, ALIVE_EVERY_MS);
  }
}
