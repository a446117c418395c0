import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parseConfig } from '../scenarios/config.ts';
import { readText } from './read-text.ts';

const TEXT = 'out: Läufe\n';

let folder = '';
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'wavetank-text-'));
  mkdirSync(join(folder, 'folder'));
  symlinkSync(join(folder, 'nowhere'), join(folder, 'link'), 'junction');
});
afterAll(() => rmSync(folder, { recursive: true }));

function readBack(bytes: readonly number[]): string {
  const file = join(folder, 'text');
  writeFileSync(file, Uint8Array.from(bytes));
  return readText('--plan', file);
}

describe('a text file', () => {
  test('is read in the encodings that editors save', () => {
    const units = [...TEXT].map((character) => character.charCodeAt(0));
    const little = units.flatMap((unit) => [unit % 256, unit >> 8]);
    const big = units.flatMap((unit) => [unit >> 8, unit % 256]);
    const utf8 = [...new TextEncoder().encode(TEXT)];
    const files = [
      utf8,
      [0xef, 0xbb, 0xbf, ...utf8],
      [0xff, 0xfe, ...little],
      [0xfe, 0xff, ...big],
    ];
    expect(files.map(readBack)).toEqual(files.map(() => TEXT));
    for (const unmarked of [little, big])
      expect(() => readBack(unmarked)).toThrow(
        'UTF-16 without a byte order mark: save it as UTF-8',
      );
    expect(readBack([])).toBe('');
    const old = new TextEncoder().encode('# nightly\rout:\u00a0here\r\nseed: 1\r');
    expect(readBack([...old])).toBe('# nightly\nout: here\nseed: 1\n');
  });

  test.each([
    ['none', /^--plan: no file .*none$/],
    ['folder', /^--plan: .*folder is a folder, expected a file$/],
    ['link', /^--plan: .*link is a link to a file that does not exist$/],
  ])('that cannot be read is named: %s', (name, message) => {
    expect(() => readText('--plan', join(folder, name))).toThrow(message);
  });

  test('of an old code page is refused where it matters, and only there', () => {
    const file = join(folder, 'old.yaml');
    writeFileSync(file, '# für die Nacht\nrun-time: 1h\n', 'latin1');
    expect(parseConfig(file, readText('--config', file)).settings).toEqual({
      runTimeUs: 3_600_000_000,
    });
    writeFileSync(file, TEXT, 'latin1');
    expect(() => parseConfig(file, readText('--config', file))).toThrow(
      'old.yaml:1:6 the file is not in UTF-8: save it as UTF-8',
    );
  });
});
