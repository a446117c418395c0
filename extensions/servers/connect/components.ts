import type { TargetKind } from '../../../nemesis/faults/targets.ts';

interface HttpEndpoint {
  /** The name of the port in a servers file. */
  readonly port: string;
  /** A path that the process serves without the help of another. */
  readonly path: string;
}

/** TiKV opens its status port last. PD's own routes are forwarded to the leader, etcd's are not. */
export const HTTP_ENDPOINTS: Readonly<Partial<Record<TargetKind, HttpEndpoint>>> = {
  pd: { port: 'client', path: '/version' },
  tikv: { port: 'status', path: '/status' },
  tidb: { port: 'status', path: '/status' },
};

/** The pause between two HTTP probes, each of which costs the server a connection. */
export const HTTP_PROBE_MS = 1000;
