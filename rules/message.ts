/** The message of a violation: wording, and typed parts that only `render.ts` puts into words. */

export type Message = readonly Part[];

export type Part =
  | string
  | NodePart
  /** A transaction, by its start timestamp. It gets the name that the evidence gives it. */
  | { readonly transaction: number }
  /** A row or index entry, as the evidence names it. */
  | { readonly key: string }
  | { readonly bytes: number }
  | { readonly count: number; readonly unit: string }
  /** A point in virtual time. */
  | { readonly atUs: number }
  /** Data that was observed, which may be empty. */
  | { readonly value: string }
  /** A remark that the list of checks has, and the headline leaves to the evidence. */
  | { readonly detail: Message };

export interface NodePart {
  readonly node: string;
  /** A recent fault of the node: `back from a pause of`, and how long it lasted. */
  readonly fault?: { readonly words: string; readonly durationUs: number };
}

/** Builds a message: say`${{ node }} voted twice in term ${term}`. */
export function say(
  wording: TemplateStringsArray,
  ...values: readonly (Part | Message | number)[]
): Message {
  const parts: Part[] = [];
  for (const part of wording.flatMap((words, at) => [words, values[at] ?? ''].flat())) {
    const last = parts.at(-1);
    if (typeof part === 'object') parts.push(part);
    else if (typeof last === 'string') parts[parts.length - 1] = last + part;
    else if (part !== '') parts.push(String(part));
  }
  return parts;
}

/** The transaction with a start timestamp. */
export function txn(startTs: number): Part {
  return { transaction: startTs };
}

export function isNode(part: Part): part is NodePart {
  return typeof part === 'object' && 'node' in part;
}
