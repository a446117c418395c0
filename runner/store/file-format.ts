/**
 * Each stored JSON file has a `format` number. A file without one has format 1, which covers all
 * releases up to 0.9.0. Reading a file applies the migrations from its number to today's, so the
 * rest of the program sees only today's model. The migrations are in `upgrade/`.
 */
import { readFileSync } from 'node:fs';
import { UsageError } from '../../base/usage-error.ts';

/** Converts the content of the previous format. Each migration declares that content's type. */
export type Migration = (stored: never) => object;

export class FileFormat<Model extends object> {
  /** The format that this release writes. */
  readonly current: number;

  /** @param migrations by the format that each produces, from 2 on without a gap */
  constructor(private readonly migrations: Readonly<Record<number, Migration>> = {}) {
    this.current = Object.keys(migrations).length + 1;
  }

  /** The content to write. */
  stamp<Content extends Model>(content: Content): Content & { readonly format: number } {
    return { format: this.current, ...content };
  }

  /** Throws a `UsageError` if the file is damaged, or if a later release wrote it. */
  read(path: string): Model {
    return this.upgrade(readJson(path), path);
  }

  /** Like `read`, for content that is already parsed. `path` names it in errors. */
  upgrade(json: unknown, path: string): Model {
    if (typeof json !== 'object' || json === null || Array.isArray(json))
      throw damaged(path, 'it is not a JSON object');
    const { format = 1, ...content } = json as { readonly format?: number };
    if (!Number.isInteger(format) || format < 1) throw damaged(path, 'its format is not a number');
    if (format > this.current) throw new LaterFormatError(path, format, this.current);
    try {
      return this.migrate(content, format);
    } catch (error) {
      // A migration throws a `TypeError` if a field that every release wrote is missing.
      throw error instanceof TypeError ? damaged(path, 'a required field is missing') : error;
    }
  }

  /** Converts content whose format is stored elsewhere. */
  migrate(content: object, format: number): Model {
    let model = content;
    for (let next = format + 1; next <= this.current; next++)
      model = (this.migrations[next] as Migration)(model as never);
    return model as Model;
  }
}

/** The file is intact, so a caller that skips damaged files should not treat it as one. */
export class LaterFormatError extends UsageError {
  constructor(path: string, format: number, current: number) {
    super(
      `${path} has format ${format}, and this release reads formats up to ${current}: upgrade Wavetank`,
    );
  }
}

/** For a reader that checks the kind of a file before it calls `upgrade`. */
export function readJson(path: string): unknown {
  return parseJson(readFileSync(path, 'utf8'), path);
}

export function parseJson(text: string, path: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw damaged(path, 'it is not valid JSON');
  }
}

function damaged(path: string, reason: string): UsageError {
  return new UsageError(`${path} is damaged: ${reason}`);
}
