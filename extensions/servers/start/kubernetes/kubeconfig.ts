import { type SpawnOptionsWithoutStdio, spawn } from 'node:child_process';
import { KubeConfig, type RequestContext } from '@kubernetes/client-node';
import { UsageError } from '../../../../base/usage-error.ts';
import { startTimeout } from '../../../../runner/mysql-client/timeout.ts';

export const REQUEST_LIMIT_MS = 10_000;
export const LOGIN_LIMIT_MS = 60_000;
/** A connection is closed a little after its request has been reported as timed out. */
const ABORT_MS = REQUEST_LIMIT_MS + 100;
/** The address that the client library assumes when nothing is configured. */
const UNCONFIGURED = 'http://localhost:8080';

/**
 * The client library sets no time limits, but passes every request and connection through its
 * configuration. This one aborts them after the limit, or when `closing` says so.
 */
class AbortingKubeConfig extends KubeConfig {
  constructor(private readonly closing: AbortSignal) {
    super();
    // The library has no public hook for the process of a credential plugin.
    const { authenticators } = this as unknown as { authenticators: { execFn?: unknown }[] };
    for (const authenticator of authenticators) {
      if (authenticator.execFn !== undefined) authenticator.execFn = this.spawnPlugin;
    }
  }

  override async applySecurityAuthentication(context: RequestContext): Promise<void> {
    await super.applySecurityAuthentication(context);
    const request = new AbortController();
    const abort = (): void => {
      this.closing.removeEventListener('abort', abort);
      request.abort();
    };
    if (this.closing.aborted) abort();
    this.closing.addEventListener('abort', abort);
    startTimeout(ABORT_MS, abort, { ref: false });
    context.setSignal(request.signal);
  }

  /** For log streams and port-forwards, which stay open. */
  override async applyToHTTPSOptions(
    options: Parameters<KubeConfig['applyToHTTPSOptions']>[0],
  ): Promise<void> {
    await super.applyToHTTPSOptions(options);
    Object.assign(options, { signal: this.closing, handshakeTimeout: REQUEST_LIMIT_MS });
  }

  private readonly spawnPlugin = (
    command: string,
    args: readonly string[] | undefined,
    options: SpawnOptionsWithoutStdio,
  ) => {
    const limits = {
      timeout: LOGIN_LIMIT_MS,
      signal: this.closing,
      killSignal: 'SIGKILL',
    } as const;
    const plugin = spawn(command, args ?? [], { ...options, ...limits });
    // Its children may keep the pipes open.
    plugin.on('exit', (_, signal) => {
      if (signal !== null) for (const pipe of plugin.stdio) pipe?.destroy();
    });
    return plugin;
  };
}

/** Finds the configuration as `kubectl` does; throws a `UsageError` if there is none. */
export function loadKubeconfig(closing: AbortSignal): KubeConfig {
  const config = new AbortingKubeConfig(closing);
  try {
    config.loadFromDefault();
  } catch (error) {
    throw new UsageError(`--target: KUBECONFIG: ${(error as Error).message}`);
  }
  const { server = UNCONFIGURED } = config.getCurrentCluster() ?? {};
  if (server !== UNCONFIGURED) return config;
  throw new UsageError('--target: no Kubernetes cluster is configured: try kubectl cluster-info');
}
