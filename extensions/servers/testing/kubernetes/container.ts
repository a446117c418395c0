import { randomUUID } from 'node:crypto';
import type { V1ContainerStateTerminated, V1ContainerStatus } from '@kubernetes/client-node';

const FIRST_BACK_OFF_MS = 10_000;

/**
 * A server's container, as the kubelet runs it: restarted at once after its first exit, and after a
 * back-off that doubles from 10 s after later ones.
 */
export class Container {
  private id = newId();
  private restartCount = 0;
  private restartAtMs: number | undefined = undefined;
  private lastExit: V1ContainerStateTerminated | undefined = undefined;

  constructor(private readonly name: string) {}

  get isRunning(): boolean {
    return this.restartAtMs === undefined;
  }

  exit(exitCode: number): void {
    if (!this.isRunning) return;
    const reason = exitCode === 0 ? 'Completed' : 'Error';
    this.lastExit = { containerID: this.id, exitCode, reason };
    const { restartCount } = this;
    const backOffMs = restartCount === 0 ? 0 : FIRST_BACK_OFF_MS * 2 ** (restartCount - 1);
    this.restartAtMs = Date.now() + backOffMs;
  }

  /** Restarts it if that is due. */
  sync(): V1ContainerStatus {
    if (Date.now() >= (this.restartAtMs ?? Number.POSITIVE_INFINITY)) {
      this.restartAtMs = undefined;
      this.restartCount++;
      this.id = newId();
    }
    const { name, isRunning, lastExit, restartCount } = this;
    return {
      name,
      image: name,
      imageID: name,
      containerID: this.id,
      ready: isRunning,
      restartCount,
      state: isRunning ? { running: {} } : { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: lastExit === undefined ? {} : { terminated: lastExit },
    };
  }
}

function newId(): string {
  return `containerd://${randomUUID()}`;
}
