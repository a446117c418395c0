import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { SECOND_US } from '../../../base/time-units.ts';
import type { MachineLoad } from '../../../checker/recovery/other-causes.ts';
import { procText } from '../process/proc-files.ts';

export const MACHINE_INTERVAL_US = 3 * SECOND_US;
/** `USER_HZ` is 100 on every architecture that Node supports. */
const TICK_US = SECOND_US / 100;

/** CPU time so far, in ticks. */
interface CpuSample {
  readonly atUs: number;
  readonly busy: number;
  readonly servers: number;
  readonly ioWait: number;
}

interface ProcessStat {
  readonly parent: string;
  readonly ticks: number;
}

/** Divides the CPU time of a Linux machine between this process's descendants and all others. */
export class MachineWatch {
  private readonly samples: CpuSample[] = [];
  private processes = new Map<string, ProcessStat>();

  constructor(private readonly procfs = '/proc') {}

  sample(atUs: number): void {
    const [total] = procText('stat', this.procfs).split('\n');
    if (!total) return;
    const ticks = total.split(/ +/).slice(1).map(Number);
    const [user = 0, nice = 0, system = 0, , ioWait = 0, irq = 0, softIrq = 0, steal = 0] = ticks;
    const busy = user + nice + system + irq + softIrq + steal;
    const servers = (this.samples.at(-1)?.servers ?? 0) + this.newServerTicks();
    this.samples.push({ atUs, busy, servers, ioWait });
  }

  loadIn(fromUs: number, untilUs: number): MachineLoad | undefined {
    const first = this.samples.findLast(({ atUs }) => atUs <= fromUs) ?? this.samples[0];
    const last = this.samples.findLast(({ atUs }) => atUs <= untilUs);
    if (first === undefined || last === undefined || first === last) return undefined;
    const coresOf = (name: keyof CpuSample): number =>
      ((last[name] - first[name]) * TICK_US) / (last.atUs - first.atUs);
    return {
      cores: availableParallelism(),
      servers: coresOf('servers'),
      others: Math.max(0, coresOf('busy') - coresOf('servers')),
      ioWait: coresOf('ioWait'),
    };
  }

  private newServerTicks(): number {
    const earlier = this.processes;
    this.processes = new Map();
    for (const pid of readdirSync(this.procfs).filter((name) => /^\d+$/.test(name))) {
      const stat = procText(`${pid}/stat`, this.procfs);
      // The fields of proc_pid_stat(5) from the third on. The second may contain spaces.
      const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
      const [parent, ticks] = [fields[1], Number(fields[11]) + Number(fields[12])];
      if (parent !== undefined) this.processes.set(pid, { parent, ticks });
    }
    let added = 0;
    for (const [pid, { ticks }] of this.processes)
      if (this.isDescendant(pid)) added += ticks - (earlier.get(pid)?.ticks ?? 0);
    return added;
  }

  private isDescendant(pid: string): boolean {
    const parent = this.processes.get(pid)?.parent;
    return parent !== undefined && (parent === String(process.pid) || this.isDescendant(parent));
  }
}
