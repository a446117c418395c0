import { Rng } from '../../../cluster/sim/rng.ts';
import { forwarding, type Pipe, ProcessLink } from '../link/link.ts';
import { Membrane, type OtherSide } from '../link/membrane.ts';
import type { ChildMethods, ChildSettings, ParentMethods } from '../link/protocol.ts';
import type { Kernel } from '../node/kernel.ts';
import { NodeProcess } from '../node/node-process.ts';
import { unscoped } from '../node/scope.ts';
import { ChildLoop } from './child-loop.ts';
import { codeBytes, importFile, saveCompiledCode } from './modules.ts';

/** The simulated process as its own child process knows it. */
export class OwnProcess extends NodeProcess {
  declare readonly loop: ChildLoop;
  readonly link: ProcessLink<ParentMethods>;
  readonly membrane: Membrane;
  readonly kernel = forwarding<Kernel>((call, args) => {
    if (call === 'listen') saveCompiledCode();
    this.link.notify('kernel', call, args);
  });

  constructor({ identity, seed, isCommand }: ChildSettings, pipe: Pipe) {
    const loop = new ChildLoop({
      isReferenced: () => !isCommand || this.sockets.referenced.size > 0,
      handOver: (idle) => this.link.handOver(idle),
    });
    super(identity, loop, (label) => new Rng(seed, label));
    const parent: OtherSide = {
      isRunning: () => true,
      operate: (...args) => this.link.call('operate', ...args),
      settle: (...args) => this.link.notify('settle', ...args),
    };
    const membrane = new Membrane(this, parent, true);
    const methods: ChildMethods = {
      operate: (...args) => membrane.operate(...args),
      settle: (...args) => membrane.settle(...args),
      setTime(nowUs) {
        loop.timeUs = nowUs;
      },
      socket: (event, args) => Reflect.apply(this.sockets[event], this.sockets, args),
      importer: () => membrane.encode(importFile),
      codeBytes: () => unscoped(codeBytes),
    };
    this.membrane = membrane;
    this.link = new ProcessLink(pipe, methods);
  }

  run(callback: () => unknown): void {
    callback();
  }
}
