import { spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { KubeConfig, KubernetesObjectApi } from '@kubernetes/client-node';
import { Guard } from '../../runner/target/processes/guard.ts';
import { freePorts } from '../../runner/target/processes/started-servers.ts';
import { findProgram, install } from '../servers/system-package.ts';
import type { Certificate } from './kubelet.ts';

const START_LIMIT_MS = 120_000;
/** Where the programs are installed if they are not on the PATH. */
const PACKAGES = join(tmpdir(), 'wavetank-kubernetes-server');

/** An API server of Kubernetes and its store, on this machine only: no pod ever runs. */
export class KubernetesApi {
  /** File that leads clients to it. */
  readonly kubeconfig: string;
  readonly certificate: Certificate;
  private readonly guard: Guard;

  /** @param folder where its data lies */
  constructor(private readonly folder: string) {
    this.guard = new Guard(folder);
    this.kubeconfig = join(folder, 'kubeconfig');
    const [cert, key] = ['crt', 'key'].map((end) => join(folder, `apiserver.${end}`));
    this.certificate = { cert, key } as Certificate;
  }

  async start(): Promise<void> {
    const { folder } = this;
    const [clients, peers, port] = await freePorts(3);
    const accounts = join(folder, 'accounts.pem');
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    writeFileSync(accounts, String(privateKey.export({ type: 'pkcs1', format: 'pem' })));
    const tokens = join(folder, 'tokens.csv');
    writeFileSync(tokens, 'token,admin,1,system:masters\n');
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
    const where = { name: 'test', server: `https://127.0.0.1:${port}`, skipTLSVerify: true };
    const config = new KubeConfig();
    config.loadFromClusterAndUser(where, { name: 'admin', token: 'token' });
    writeFileSync(this.kubeconfig, config.exportConfig());
    await this.untilReady(KubernetesObjectApi.makeApiClient(config));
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

  private async untilReady(objects: KubernetesObjectApi): Promise<void> {
    const wanted = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } };
    const untilMs = Date.now() + START_LIMIT_MS;
    for (;;) {
      try {
        await objects.read(wanted);
        return;
      } catch (error) {
        if (Date.now() > untilMs) throw error;
        await sleep(100);
      }
    }
  }
}

/** The path of a program; conda-forge has both in one go, Debian has no API server. */
function programOf(name: string): string {
  const path = join(PACKAGES, 'bin', name);
  const known = findProgram(name) ?? (existsSync(path) ? path : undefined);
  if (known !== undefined) return known;
  const packages = ['-c', 'conda-forge', 'kubernetes-server', 'etcd'];
  install(['micromamba', 'create', '-y', '-p', PACKAGES, ...packages]);
  return path;
}
