import { once, setMaxListeners } from 'node:events';
import { get as httpGet, type IncomingMessage } from 'node:http';
import { get as httpsGet, type RequestOptions } from 'node:https';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { PassThrough, type Readable } from 'node:stream';
import {
  ApiException,
  type KubeConfig,
  type KubernetesObject,
  KubernetesObjectApi,
  PortForward,
  type V1ResourceAttributes,
  type V1SelfSubjectAccessReview,
  VersionApi,
} from '@kubernetes/client-node';
import { UsageError } from '../../../../base/usage-error.ts';
import { withTimeout } from '../../../../runner/mysql-client/timeout.ts';
import { LOGIN_LIMIT_MS, loadKubeconfig, REQUEST_LIMIT_MS } from './kubeconfig.ts';

const OK = 200;
const BAD_REQUEST = 400;
const NOT_FOUND = 404;

/** A Kubernetes object with a name. */
export interface Resource extends KubernetesObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string } & KubernetesObject['metadata'];
}

/** A client for one namespace, with the default kubeconfig. Every request has a time limit. */
export class ApiServer {
  private readonly closing = new AbortController();
  private readonly config: KubeConfig = loadKubeconfig(this.closing.signal);
  private readonly objects = KubernetesObjectApi.makeApiClient(this.config);

  constructor(readonly namespace: string) {
    // Every tunnel, connection and log stream listens.
    setMaxListeners(0, this.closing.signal);
  }

  get isClosed(): boolean {
    return this.closing.signal.aborted;
  }

  /**
   * Runs the credential plugin, if there is one. It may wait for the user, so it gets more time.
   */
  async logIn(): Promise<void> {
    const login = this.config.applyToHTTPSOptions({});
    await withTimeout(login, LOGIN_LIMIT_MS, 'the credential plugin');
  }

  /** @param labels a selector, such as `app=web,tier in (a, b)` */
  async list<T extends Resource>(apiVersion: string, kind: string, labels: string): Promise<T[]> {
    const { objects, namespace } = this;
    const rest = [undefined, undefined, undefined, undefined, labels] as const;
    const { items } = await this.send(() => objects.list<T>(apiVersion, kind, namespace, ...rest));
    return items;
  }

  /** Undefined if it does not exist. */
  read<T extends Resource>(resource: T): Promise<T | undefined> {
    return ifFound(this.send(() => this.objects.read<T>(this.inNamespace(resource))));
  }

  create<T extends Resource>(resource: T, mode?: 'dry run'): Promise<T> {
    const dryRun = mode && 'All';
    return this.send(() => this.objects.create(this.inNamespace(resource), undefined, dryRun));
  }

  replace<T extends Resource>(resource: T): Promise<T> {
    return this.send(() => this.objects.replace(this.inNamespace(resource)));
  }

  /** Requests the deletion; finalizers may delay it. */
  async delete(resource: Resource, graceSeconds?: number): Promise<void> {
    const named = this.inNamespace(resource);
    await ifFound(this.send(() => this.objects.delete(named, undefined, undefined, graceSeconds)));
  }

  /** 35 for Kubernetes 1.35, which a provider may report as `35+`. */
  async minorVersion(): Promise<number> {
    const { minor } = await this.send(() => this.config.makeApiClient(VersionApi).getCode());
    return Number.parseInt(minor, 10);
  }

  /** As `kubectl auth can-i`. */
  async isAllowed(attributes: V1ResourceAttributes): Promise<boolean> {
    const review: V1SelfSubjectAccessReview = {
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SelfSubjectAccessReview',
      metadata: {},
      spec: { resourceAttributes: { ...attributes, namespace: this.namespace } },
    };
    const { status } = await this.send(() => this.objects.create(review));
    return status?.allowed === true;
  }

  /** Opens the log of a container as a stream; undefined while there is no such container. */
  async openLog(pod: string, filter: Record<string, string>): Promise<Readable | undefined> {
    const options: RequestOptions = {};
    await this.send(() => this.config.applyToHTTPSOptions(options));
    const server = this.config.getCurrentCluster()?.server ?? '';
    const query = new URLSearchParams({ ...filter, follow: 'true', timestamps: 'true' });
    const url = `${server}/api/v1/namespaces/${this.namespace}/pods/${pod}/log?${query}`;
    const request = (url.startsWith('https:') ? httpsGet : httpGet)(url, options);
    request.on('error', () => undefined);
    try {
      const [response] = (await this.send(() => once(request, 'response'))) as [IncomingMessage];
      const { statusCode } = response.on('error', () => undefined);
      if (statusCode === OK) return response;
      if (statusCode !== BAD_REQUEST && statusCode !== NOT_FOUND)
        throw new Error(`HTTP ${statusCode}`);
    } catch (error) {
      request.destroy();
      throw error;
    }
    request.destroy();
    return undefined;
  }

  /** Opens a local port that leads to a port of a pod, as `kubectl port-forward` does. */
  async openTunnel(pod: string, port: number): Promise<number> {
    const { signal } = this.closing;
    const server = createServer((socket) => {
      const destroy = (): void => void socket.destroy();
      signal.addEventListener('abort', destroy);
      socket.on('error', () => undefined);
      socket.on('close', () => signal.removeEventListener('abort', destroy));
      this.forward(socket, pod, port).catch(destroy);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    signal.addEventListener('abort', () => server.close());
    return (server.address() as AddressInfo).port;
  }

  /** Aborts all requests, log streams and tunnels. */
  close(): void {
    this.closing.abort();
  }

  private async forward(socket: Socket, pod: string, port: number): Promise<void> {
    // A pod that is gone, or does not listen, says so on the error channel.
    const errors = new PassThrough().on('data', () => socket.destroy());
    const forwarder = new PortForward(this.config);
    const stream = await forwarder.portForward(this.namespace, pod, [port], socket, errors, socket);
    if (typeof stream === 'function') return;
    stream.onclose = () => socket.destroy();
    // An orderly close would wait for an API server that may hang.
    if (socket.destroyed) stream.terminate();
    else socket.on('close', () => stream.terminate());
  }

  private async send<T>(request: () => Promise<T>): Promise<T> {
    if (this.isClosed) throw new Error('the connection to the API server is closed');
    return withTimeout(request(), REQUEST_LIMIT_MS, 'the API server');
  }

  private inNamespace<T extends Resource>(resource: T): T {
    return { ...resource, metadata: { ...resource.metadata, namespace: this.namespace } };
  }
}

/** Undefined for an object, or a kind of object, that the API server does not have. */
export async function ifFound<T>(response: Promise<T>): Promise<T | undefined> {
  try {
    return await response;
  } catch (error) {
    if (error instanceof ApiException && error.code === NOT_FOUND) return undefined;
    throw error;
  }
}

export function reasonOf(error: unknown): string {
  if (!(error instanceof ApiException)) return (error as Error).message.trim();
  const { body } = error as ApiException<string | { message?: string }>;
  try {
    const { message } =
      typeof body === 'string' ? (JSON.parse(body) as { message?: string }) : body;
    return message ?? `HTTP ${error.code}`;
  } catch {
    return `HTTP ${error.code}: ${body}`;
  }
}

/** A request that fails before the run is for the user to fix; it is not a bug in Wavetank. */
export function asUsageError(error: unknown): UsageError {
  if (error instanceof UsageError) return error;
  return new UsageError(`--target: Kubernetes: ${reasonOf(error)}`);
}
