/** A block in the Snappy format, in which TiDB compresses plans. Node's zlib does not read it. */

/** Throws if the block is damaged, or is larger than `maxBytes` when it is decompressed. */
export function decompressSnappy(input: Buffer, maxBytes: number): Buffer {
  let at = 0;
  const read = (bytes: number): number => {
    at += bytes;
    return input.readUIntLE(at - bytes, bytes);
  };
  let size = 0;
  for (let weight = 1, byte = 0x80; byte >= 0x80; weight *= 0x80) {
    byte = read(1);
    size += (byte & 0x7f) * weight;
  }
  if (!(size <= maxBytes)) throw new RangeError('the block is too large');
  const output = Buffer.alloc(size);
  let end = 0;
  while (end < size) {
    const tag = read(1);
    const [kind, rest] = [tag & 3, tag >> 2];
    if (kind === 0) {
      const length = 1 + (rest < 60 ? rest : read(rest - 59));
      end += input.copy(output, end, at, at + length);
      at += length;
      continue;
    }
    const length = kind === 1 ? 4 + (rest & 7) : 1 + rest;
    const offset = kind === 1 ? ((rest >> 3) << 8) + read(1) : read(kind === 2 ? 2 : 4);
    // A copy may overlap its source, and then repeats it.
    for (const last = end + length; end < last; end++) output[end] = output.readUInt8(end - offset);
  }
  return output;
}
