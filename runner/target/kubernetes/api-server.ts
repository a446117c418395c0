import { once, setMaxListeners } from 'node:events';
import { get as getInClear } from 'node:http';
import { get, type RequestOptions } from 'node:https';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import {
  ApiException,
  KubeConfig,
  type KubernetesObject,
  KubernetesObjectApi,
  PortForward,
} from '@kubernetes/client-node';
import { UsageError } from '../../settings/usage-error.ts';

const GONE = 404;
/** Address of the API server where no configuration has one. */
const NOWHERE = 'http://localhost:8080';

/** An object with a name, as the API server takes and gives it. */
export interface Thing extends KubernetesObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string } & KubernetesObject['metadata'];
}

/** One namespace, as the account of the usual kubeconfig may see and change it. */
export class ApiServer {
  private readonly config = usualConfig();
  private readonly objects = KubernetesObjectApi.makeApiClient(this.config);
  private readonly over = new AbortController();

  constructor(readonly namespace: string) {
    // A tunnel and a log for each pod.
    setMaxListeners(0, this.over.signal);
  }

  /** @param labels a selector, such as `app=web,tier in (a, b)` */
  async list<T extends Thing>(apiVersion: string, kind: string, labels: string): Promise<T[]> {
    const { objects, namespace } = this;
    const rest = [undefined, undefined, undefined, undefined, labels] as const;
    const { items } = await objects.list<T>(apiVersion, kind, namespace, ...rest);
    return items;
  }

  /** Undefined if there is none. */
  read<T extends Thing>(thing: T): Promise<T | undefined> {
    return ifThere(this.objects.read<T>(this.here(thing)));
  }

  create<T extends Thing>(thing: T, how?: 'dry run'): Promise<T> {
    return this.objects.create(this.here(thing), undefined, how && 'All');
  }

  replace<T extends Thing>(thing: T): Promise<T> {
    return this.objects.replace(this.here(thing));
  }

  /** Asks for the end of an object; some take a while to follow. */
  async delete(thing: Thing, graceSeconds?: number): Promise<void> {
    await ifThere(this.objects.delete(this.here(thing), undefined, undefined, graceSeconds));
  }

  /** Hands on the lines of a container's log until it ends, or the connection does. */
  async follow(pod: string, filter: Record<string, string>, line: (text: string) => void) {
    const options: RequestOptions = { signal: this.over.signal };
    await this.config.applyToHTTPSOptions(options);
    const server = this.config.getCurrentCluster()?.server ?? '';
    const query = new URLSearchParams({ ...filter, follow: 'true', timestamps: 'true' });
    const url = `${server}/api/v1/namespaces/${this.namespace}/pods/${pod}/log?${query}`;
    const ask = url.startsWith('https:') ? get : getInClear;
    await new Promise<void>((resolve) => {
      ask(url, options, (answer) => {
        answer.on('error', () => undefined).on('close', resolve);
        createInterface({ input: answer })
          .on('line', line)
          .on('error', () => undefined);
      }).on('error', () => resolve());
    });
  }

  /** Opens a port of this machine that leads to one of a pod, as `kubectl port-forward` does. */
  async openTunnel(pod: string, port: number): Promise<number> {
    const forward = new PortForward(this.config);
    const lead = async (socket: Socket): Promise<void> => {
      socket.on('error', () => undefined);
      // A pod that is away, or does not listen, says so on the second channel.
      const trouble = new PassThrough().on('data', () => socket.destroy());
      const { namespace } = this;
      const way = await forward.portForward(namespace, pod, [port], socket, trouble, socket);
      if (typeof way === 'function') return;
      way.onclose = () => socket.destroy();
      if (socket.destroyed) way.close();
      else socket.on('close', () => way.close());
    };
    const server = createServer((socket) => {
      lead(socket).catch(() => socket.destroy());
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    this.over.signal.addEventListener('abort', () => server.close());
    return (server.address() as AddressInfo).port;
  }

  get isClosed(): boolean {
    return this.over.signal.aborted;
  }

  /** Follows no log and opens no tunnel any more. */
  close(): void {
    this.over.abort();
  }

  private here<T extends Thing>(thing: T): T {
    return { ...thing, metadata: { ...thing.metadata, namespace: this.namespace } };
  }
}

/** As `kubectl` finds it; throws a `UsageError` if there is none. */
function usualConfig(): KubeConfig {
  const config = new KubeConfig();
  try {
    config.loadFromDefault();
  } catch (error) {
    throw new UsageError(`--target: KUBECONFIG: ${(error as Error).message}`);
  }
  const { server = NOWHERE } = config.getCurrentCluster() ?? {};
  if (server !== NOWHERE) return config;
  throw new UsageError('--target: no Kubernetes cluster is configured: try kubectl cluster-info');
}

/** Undefined for things, and kinds of things, that the API server does not have. */
export async function ifThere<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof ApiException && error.code === GONE) return undefined;
    throw error;
  }
}

export function reasonOf(error: unknown): string {
  if (!(error instanceof ApiException)) return (error as Error).message;
  const { body } = error as ApiException<string | { message?: string }>;
  try {
    const { message } =
      typeof body === 'string' ? (JSON.parse(body) as { message?: string }) : body;
    return message ?? `HTTP ${error.code}`;
  } catch {
    return `HTTP ${error.code}: ${body}`;
  }
}

/** The same error, but with the remedy in our hands if it is the API server that refuses. */
export function refusalIn(error: unknown): unknown {
  if (!(error instanceof ApiException)) return error;
  return new UsageError(`--target: Kubernetes: ${reasonOf(error)}`);
}
