import type { CaseRandom } from '../../../cases/shared/case-definition.ts';
import { type Faulty, withFault, withoutFault } from '../../../cluster/sim/faulty.ts';
import type { ConnectionFault } from '../../../nemesis/inject/instance-faults.ts';
import type { Machine } from '../runtime/machine.ts';

interface Active {
  readonly label: string;
  readonly fault: ConnectionFault;
  readonly random: CaseRandom;
  hits: number;
}

/** The faults on all SQL connections of one instance. They outlast its processes. */
export class ConnectionFaults implements Faulty<ConnectionFault> {
  activeFaults: readonly Active[] = [];
  /** Deliveries that a black hole holds back, in order. */
  private held: (() => void)[] = [];

  constructor(
    private readonly machine: Machine,
    private readonly instance: string,
  ) {}

  impose(label: string, fault: ConnectionFault): void {
    // Not keyed by the label, which holds the time: the fault hits alike after a shrink moved it.
    const random = this.machine.random(`app/${this.instance}/${fault.kind}/${fault.percent}`);
    this.activeFaults = withFault(this.activeFaults, { label, fault, random, hits: 0 });
  }

  lift(label: string): void {
    this.activeFaults = withoutFault(this.activeFaults, label);
    if (this.find('black_hole') !== undefined) return;
    const { held } = this;
    this.held = [];
    for (const deliver of held) this.machine.loop.post(deliver);
  }

  /** Whether a fault of this kind hits the next statement or response. */
  hits(kind: ConnectionFault['kind']): boolean {
    const active = this.find(kind);
    if (active === undefined || active.random.nextInt(100) >= active.fault.percent) return false;
    active.hits++;
    return true;
  }

  /** Delivers a packet: at once, or when the black hole ends, as TCP's retransmission would. */
  pass(deliver: () => void): void {
    if (this.hits('black_hole')) this.held.push(deliver);
    else deliver();
  }

  private find(kind: ConnectionFault['kind']): Active | undefined {
    return this.activeFaults.find(({ fault }) => fault.kind === kind);
  }
}
