import { spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  KubeConfig,
  KubernetesObjectApi,
  type RequestContext,
  type V1PolicyRule,
  type V1SelfSubjectAccessReview,
} from '@kubernetes/client-node';
import { freePorts } from '../../../../testing/programs/free-ports.ts';
import { findProgram, missingProgram } from '../../../../testing/programs/system-package.ts';
import { Guard } from '../../process/guard.ts';
import type { Certificate } from './kubelet.ts';

type User = 'admin' | 'wavetank' | 'viewer';

const START_LIMIT_MS = 120_000;
/** Where the programs are installed if they are not on the PATH. */
const PACKAGES = join(tmpdir(), 'wavetank-kubernetes-server');

/** A real kube-apiserver with etcd and RBAC, on loopback. No pod ever runs. */
export class KubernetesApi {
  port = 0;
  readonly certificate: Certificate;
  private readonly guard: Guard;

  /** @param folder for its data */
  constructor(private readonly folder: string) {
    this.guard = new Guard(folder);
    const [cert, key] = ['crt', 'key'].map((end) => join(folder, `apiserver.${end}`));
    this.certificate = { cert, key } as Certificate;
  }

  async start(): Promise<void> {
    const { folder } = this;
    const [clients, peers, port] = await freePorts(3);
    this.port = port ?? 0;
    const accounts = join(folder, 'accounts.pem');
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    writeFileSync(accounts, String(privateKey.export({ type: 'pkcs1', format: 'pem' })));
    const tokens = join(folder, 'tokens.csv');
    writeFileSync(tokens, 'admin,admin,1,system:masters\nwavetank,wavetank,2\nviewer,viewer,3\n');
    const store = `http://127.0.0.1:${clients}`;
    this.run('etcd', {
      'data-dir': join(folder, 'etcd'),
      'unsafe-no-fsync': true,
      'listen-client-urls': store,
      'advertise-client-urls': store,
      'listen-peer-urls': `http://127.0.0.1:${peers}`,
    });
    this.run('kube-apiserver', {
      'etcd-servers': store,
      'cert-dir': folder,
      'token-auth-file': tokens,
      'authorization-mode': 'RBAC',
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'secure-port': port,
      'endpoint-reconciler-type': 'none',
      'service-cluster-ip-range': '10.0.0.0/24',
      'service-account-issuer': 'https://test',
      'service-account-key-file': accounts,
      'service-account-signing-key-file': accounts,
      'disable-admission-plugins': 'ServiceAccount',
    });
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } };
    const objects = KubernetesObjectApi.makeApiClient(this.admin);
    await retry(() => objects.read(namespace));
  }

  get admin(): KubeConfig {
    return configOf('admin', this.port);
  }

  /** Writes a kubeconfig for a user, and returns its path. */
  kubeconfig(user: User, port = this.port): string {
    const path = join(this.folder, `kubeconfig-${user}-${port}`);
    writeFileSync(path, configOf(user, port).exportConfig());
    return path;
  }

  /** Gives a user a Role in the default namespace. */
  async grant(user: User, rules: readonly V1PolicyRule[]): Promise<void> {
    const objects = KubernetesObjectApi.makeApiClient(this.admin);
    const apiGroup = 'rbac.authorization.k8s.io';
    const common = { apiVersion: `${apiGroup}/v1`, metadata: { name: user, namespace: 'default' } };
    await objects.create({ ...common, kind: 'Role', rules });
    const roleRef = { apiGroup, kind: 'Role', name: user };
    const subjects = [{ apiGroup, kind: 'User', name: user }];
    await objects.create({ ...common, kind: 'RoleBinding', roleRef, subjects });
    // The server creates its default roles after it has begun to listen, and it authorizes from a
    // cache. A review that the user makes needs the discovery role, the basic role and this one.
    for (const rule of rules.slice(0, 1)) await retry(() => this.assertAllowed(user, rule));
  }

  /** Also removes the folder. */
  stop(): Promise<void> {
    return this.guard.end();
  }

  private run(name: string, flags: Readonly<Record<string, unknown>>): void {
    const words = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    const { pid } = spawn(programOf(name), words, { stdio: 'ignore', detached: true });
    if (pid !== undefined) this.guard.add(pid);
  }

  private async assertAllowed(user: User, rule: V1PolicyRule): Promise<void> {
    const resourceAttributes = {
      namespace: 'default',
      group: rule.apiGroups?.[0] ?? '',
      resource: rule.resources?.[0] ?? '',
      verb: rule.verbs[0] ?? '',
    };
    const objects = KubernetesObjectApi.makeApiClient(configOf(user, this.port));
    const { status } = await objects.create<V1SelfSubjectAccessReview>({
      apiVersion: 'authorization.k8s.io/v1',
      kind: 'SelfSubjectAccessReview',
      spec: { resourceAttributes },
    });
    if (!status?.allowed) throw new Error(`the Role of ${user} has not taken effect`);
  }
}

/** Repeats a request until it succeeds, or throws its last error. */
async function retry(request: () => Promise<unknown>): Promise<void> {
  const untilMs = Date.now() + START_LIMIT_MS;
  for (;;) {
    try {
      await request();
      return;
    } catch (error) {
      if (Date.now() > untilMs) throw error;
      await sleep(100);
    }
  }
}

/**
 * The client library makes a TLS handshake for each request, which the polling mocks cannot afford.
 */
class KeepAliveConfig extends KubeConfig {
  private readonly agent = new Agent({ keepAlive: true, rejectUnauthorized: false });

  override async applySecurityAuthentication(context: RequestContext): Promise<void> {
    context.setHeaderParam('Authorization', `Bearer ${this.getCurrentUser()?.token}`);
    context.setAgent(this.agent);
  }
}

function configOf(user: User, port: number): KubeConfig {
  const cluster = { name: 'test', server: `https://127.0.0.1:${port}`, skipTLSVerify: true };
  const config = new KeepAliveConfig();
  config.loadFromClusterAndUser(cluster, { name: user, token: user });
  return config;
}

/** The path of a program. Both come from conda-forge, since Debian has no API server. */
function programOf(name: string): string {
  const path = join(PACKAGES, 'bin', name);
  const known = findProgram(name) ?? (existsSync(path) ? path : undefined);
  if (known !== undefined) return known;
  const packages = '-c conda-forge kubernetes-server etcd';
  throw missingProgram(name, `micromamba create -y -p ${PACKAGES} ${packages}`);
}
