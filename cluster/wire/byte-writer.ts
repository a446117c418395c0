const UTF8 = new TextEncoder();
const FIRST_CAPACITY = 1024;
/** A UTF-16 unit takes at most this many bytes of UTF-8. */
const BYTES_PER_UNIT = 3;
/** Marks NULL in place of a length in text rows. */
const LENENC_NULL = 0xfb;

export function concatBytes(...parts: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

/**
 * A growing buffer for the protocol's encodings: little-endian integers, length-encoded integers
 * (1, 3, 4 or 9 bytes) and length-prefixed strings.
 */
export class ByteWriter {
  private bytes = new Uint8Array(FIRST_CAPACITY);
  private view = new DataView(this.bytes.buffer);
  private end = 0;

  /** Bytes written so far. */
  get length(): number {
    return this.end;
  }

  /** Reserves zero-filled bytes, and returns their offset. */
  skip(count: number): number {
    this.reserve(count);
    const at = this.end;
    this.bytes.fill(0, at, at + count);
    this.end += count;
    return at;
  }

  u8(value: number): void {
    this.reserve(1);
    this.bytes[this.end++] = value;
  }

  u16(value: number): void {
    this.reserve(2);
    this.view.setUint16(this.end, value, true);
    this.end += 2;
  }

  u24(value: number): void {
    this.u16(value & 0xffff);
    this.u8(value >>> 16);
  }

  u32(value: number): void {
    this.reserve(4);
    this.view.setUint32(this.end, value, true);
    this.end += 4;
  }

  /** A 64-bit integer of either sign. */
  u64(value: number | bigint): void {
    this.reserve(8);
    this.view.setBigInt64(this.end, BigInt.asIntN(64, BigInt(value)), true);
    this.end += 8;
  }

  f32(value: number): void {
    this.reserve(4);
    this.view.setFloat32(this.end, value, true);
    this.end += 4;
  }

  f64(value: number): void {
    this.reserve(8);
    this.view.setFloat64(this.end, value, true);
    this.end += 8;
  }

  raw(bytes: Uint8Array): void {
    this.reserve(bytes.length);
    this.bytes.set(bytes, this.end);
    this.end += bytes.length;
  }

  /** UTF-8 without a length: to the packet's end. */
  text(text: string): void {
    this.reserve(text.length * BYTES_PER_UNIT);
    this.end += this.encode(text, this.end);
  }

  /** UTF-8 ended by a zero byte. */
  zeroEnded(text: string): void {
    this.text(text);
    this.u8(0);
  }

  /** A length-encoded integer. */
  lenenc(value: number | bigint): void {
    if (value < 0 || value > 0xff_ffff) {
      this.u8(0xfe);
      this.u64(value);
    } else if (value < LENENC_NULL) this.u8(Number(value));
    else if (value <= 0xffff) {
      this.u8(0xfc);
      this.u16(Number(value));
    } else {
      this.u8(0xfd);
      this.u24(Number(value));
    }
  }

  /** Length-prefixed bytes. */
  lenencBytes(bytes: Uint8Array): void {
    this.lenenc(bytes.length);
    this.raw(bytes);
  }

  /** Length-prefixed UTF-8. */
  lenencText(text: string): void {
    const maxBytes = text.length * BYTES_PER_UNIT;
    if (maxBytes >= LENENC_NULL) {
      this.lenencBytes(UTF8.encode(text));
      return;
    }
    // The length fits in one byte, so the string can be encoded in place.
    this.reserve(maxBytes + 1);
    const written = this.encode(text, this.end + 1);
    this.bytes[this.end] = written;
    this.end += written + 1;
  }

  /**
   * A binary string, one byte per character. For any other string, writes nothing and returns
   * false.
   */
  lenencBinary(text: string): boolean {
    for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 0xff) return false;
    this.lenenc(text.length);
    this.reserve(text.length);
    for (let i = 0; i < text.length; i++) this.bytes[this.end++] = text.charCodeAt(i);
    return true;
  }

  /** NULL in a row of text. */
  lenencNull(): void {
    this.u8(LENENC_NULL);
  }

  /** Overwrites four reserved bytes. */
  patchU32(at: number, value: number): void {
    this.view.setUint32(at, value, true);
  }

  /** Sets bits of a byte written before. */
  setBits(at: number, bits: number): void {
    this.bytes[at] = (this.bytes[at] as number) | bits;
  }

  /** Moves `[from, until)` so that it begins at `to`. */
  move(from: number, until: number, to: number): void {
    this.bytes.copyWithin(to, from, until);
  }

  /** Returns all bytes written, and resets the writer. */
  take(): Uint8Array {
    const taken = this.bytes.slice(0, this.end);
    this.end = 0;
    return taken;
  }

  private encode(text: string, at: number): number {
    // Short strings are mostly ASCII, for which a loop is faster than a native call.
    if (text.length <= 32) {
      let i = 0;
      for (; i < text.length; i++) {
        const code = text.charCodeAt(i);
        if (code > 0x7f) break;
        this.bytes[at + i] = code;
      }
      if (i === text.length) return i;
    }
    return UTF8.encodeInto(text, this.bytes.subarray(at)).written;
  }

  private reserve(count: number): void {
    const needed = this.end + count;
    if (needed <= this.bytes.length) return;
    const grown = new Uint8Array(Math.max(needed, this.bytes.length * 2));
    grown.set(this.bytes.subarray(0, this.end));
    this.bytes = grown;
    this.view = new DataView(grown.buffer);
  }
}
