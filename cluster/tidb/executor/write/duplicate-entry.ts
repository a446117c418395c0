import { ER } from '../../../../base/error-codes.ts';
import { SqlError } from '../../../shared/errors.ts';
import type { Key } from '../../../shared/key.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import { fromStored, valueText } from '../expression/value.ts';

/** Error 1062: duplicate key. */
export function duplicateEntry(key: Key): SqlError {
  const { name } = key.space.display ?? key.space;
  return new SqlError(
    ER.DUP_ENTRY,
    `Duplicate entry '${keyTexts(key).join('-')}' for key '${name}'`,
  );
}

/** The values of a key as error messages show them. */
export function keyTexts({ space, values: held, spelled: values = held }: Key): string[] {
  return (space.display?.types ?? values).map((type, at) => {
    const value = fromStored(values[at] ?? null, type as SqlType);
    return value === null ? 'NULL' : valueText(value, type as SqlType);
  });
}
