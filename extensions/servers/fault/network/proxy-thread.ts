/** The proxy has its own thread, because a pause of the checker must not partition the cluster. */
import { parentPort } from 'node:worker_threads';
import { type LinkRule, ServerProxy } from './proxy.ts';

export type ProxyCommand =
  | { readonly kind: 'listen'; readonly server: string; readonly port: number }
  | { readonly kind: 'process'; readonly server: string; readonly pid: number }
  | { readonly kind: 'impose'; readonly rule: LinkRule }
  | { readonly kind: 'lift'; readonly id: number };

const proxy = new ServerProxy();

parentPort?.on('message', async (command: ProxyCommand) => {
  if (command.kind === 'process') proxy.processes.set(command.server, command.pid);
  else if (command.kind === 'impose') proxy.impose(command.rule);
  else if (command.kind === 'lift') proxy.lift(command.id);
  else {
    await proxy.listen(command.server, command.port);
    parentPort?.postMessage(command.port);
  }
});
