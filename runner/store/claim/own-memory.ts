import { openSync, readFileSync } from 'node:fs';

/** Opens the memory of a process for reading and writing. Throws unless this process started it. */
export function openOwnMemory(pid: number): number {
  const [, parent] = /^PPid:\s+(\d+)$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
  if (Number(parent) !== process.pid) throw new Error(`Wavetank has not started process ${pid}`);
  return openSync(`/proc/${pid}/mem`, 'r+');
}
