/**
 * A module that makes writes to matching paths fail with ENOSPC. It simulates a disk that fills up
 * at exactly that write, deterministically and without privileges. Load it before the program, or
 * use {@link onFullDisk}.
 *
 * @param room bytes that may still be written to these files
 */
export function diskFullFor(pattern: string, room = 0): string {
  const code = `
    import fs from 'node:fs';
    import { syncBuiltinESMExports } from 'node:module';
    const { openSync, writeSync, writeFileSync } = fs;
    const paths = new Map();
    let room = ${room};
    const demandSpace = (path, data) => {
      if (!new RegExp(${JSON.stringify(pattern)}).test(path)) return;
      room -= Buffer.byteLength(data);
      if (room >= 0) return;
      const error = new Error('ENOSPC: no space left on device, write');
      throw Object.assign(error, { code: 'ENOSPC', errno: -28, syscall: 'write' });
    };
    fs.openSync = (path, ...rest) => {
      const descriptor = openSync(path, ...rest);
      paths.set(descriptor, String(path));
      return descriptor;
    };
    fs.writeSync = (descriptor, data, ...rest) => {
      demandSpace(paths.get(descriptor) ?? '', data);
      return writeSync(descriptor, data, ...rest);
    };
    fs.writeFileSync = (path, data, ...rest) => {
      demandSpace(String(path), data);
      return writeFileSync(path, data, ...rest);
    };
    syncBuiltinESMExports();
    export function giveRoom() {
      Object.assign(fs, { openSync, writeSync, writeFileSync });
      syncBuiltinESMExports();
    }`;
  return `data:text/javascript,${encodeURIComponent(code)}`;
}

/** Runs `act` in this process with a full disk. */
export async function onFullDisk<T>(
  [pattern, room]: readonly [pattern: string, room: number],
  act: () => Promise<T>,
): Promise<T> {
  // A unique URL, because importing the same module again would not run it.
  const url = `${diskFullFor(pattern, room)}//${performance.now()}`;
  const { giveRoom } = (await import(url)) as { giveRoom(): void };
  try {
    return await act();
  } finally {
    giveRoom();
  }
}
