import { spawn } from 'node:child_process';

/** Reads lines of `+pid` and `-pid`. Its input ends when the simulator's process has. */
const PROGRAM = `
  const pids = new Set();
  require('node:readline')
    .createInterface(process.stdin)
    .on('line', (line) => pids[line[0] === '+' ? 'add' : 'delete'](Number(line.slice(1))))
    .on('close', () => pids.forEach((pid) => { try { process.kill(pid, 'SIGKILL'); } catch {} }));`;

export interface Reaper {
  add(pid: number): void;
  delete(pid: number): void;
}

/**
 * Starts a process that kills the children if the simulator is killed. An idle child notices that
 * itself, but one in an endless loop would run for ever.
 */
export function startReaper(): Reaper {
  const options = { env: {}, detached: true, windowsHide: true };
  const reaper = spawn(process.execPath, ['--eval', PROGRAM], {
    ...options,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  reaper.on('error', () => {});
  reaper.stdin.on('error', () => {});
  return {
    add: (pid) => void reaper.stdin.write(`+${pid}\n`),
    delete: (pid) => void reaper.stdin.write(`-${pid}\n`),
  };
}
