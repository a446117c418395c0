/** Control characters, and bidirectional overrides and isolates. */
const CONTROL = /[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;

/** Makes untrusted text safe for a terminal: control characters become visible symbols. */
export function printable(text: string): string {
  return text.replace(CONTROL, (character) => {
    const code = character.charCodeAt(0);
    if (character === '\n' || character === '\t') return character;
    return code < 0x20 ? String.fromCharCode(0x2400 + code) : `\\u${code.toString(16)}`;
  });
}
