/** TO_BASE64 and FROM_BASE64. */

const DIGITS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
/** Number of characters in a line of TO_BASE64. */
const LINE = 76;

export function base64(bytes: string): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += 3) {
    let bits = 0;
    for (let i = 0; i < 3; i++) bits = (bits << 8) | (bytes.charCodeAt(at + i) || 0);
    const left = bytes.length - at;
    text += `${DIGITS[bits >> 18]}${DIGITS[(bits >> 12) & 63]}`;
    text += left > 1 ? DIGITS[(bits >> 6) & 63] : '=';
    text += left > 2 ? DIGITS[bits & 63] : '=';
  }
  return (text.match(new RegExp(`.{1,${LINE}}`, 'g')) ?? []).join('\n');
}

/** Decodes base64 to a binary string; undefined if the input is invalid. */
export function fromBase64(text: string): string | undefined {
  const digits = text.replace(/\s/g, '');
  if (digits.length % 4 !== 0 || !/^[A-Za-z\d+/]*={0,2}$/.test(digits)) return undefined;
  let bytes = '';
  for (let at = 0; at < digits.length; at += 4) {
    let bits = 0;
    for (let i = 0; i < 4; i++)
      bits = (bits << 6) | Math.max(0, DIGITS.indexOf(digits[at + i] as string));
    bytes += String.fromCharCode(bits >> 16, (bits >> 8) & 255, bits & 255);
  }
  return bytes.slice(0, bytes.length - (digits.match(/=/g)?.length ?? 0));
}
