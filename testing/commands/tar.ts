import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { extract, pack } from 'tar-stream';

/** An uncompressed archive of these files. */
export function tarOf(files: Readonly<Record<string, Uint8Array | string>>): Promise<Buffer> {
  const archive = pack();
  for (const [name, content] of Object.entries(files))
    archive.entry({ name }, Buffer.from(content));
  archive.finalize();
  return buffer(archive as AsyncIterable<Uint8Array>);
}

/** Extracts the files of a `.tar.gz` of this repository. */
export async function extractInto(folder: string, archive: string | URL): Promise<void> {
  const members = extract();
  members.end(gunzipSync(readFileSync(archive)));
  for await (const member of members) {
    const content = await buffer(member as AsyncIterable<Uint8Array>);
    if (member.header.type !== 'file') continue;
    const path = join(folder, member.header.name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
  }
}
