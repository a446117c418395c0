import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

/** The files below a folder that match a pattern, also in what they or their page have compressed. */
export function filesMatching(folder: string, pattern: RegExp): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => statSync(join(folder, name)).isFile())
    .filter((name) => textsOf(join(folder, name)).some((text) => pattern.test(text)));
}

function textsOf(path: string): string[] {
  const bytes = readFileSync(path);
  const text = (path.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString();
  const packed = text.match(/H4sI[\w+/=]{40,}/g) ?? [];
  return [text, ...packed.map((part) => gunzipSync(Buffer.from(part, 'base64')).toString())];
}
