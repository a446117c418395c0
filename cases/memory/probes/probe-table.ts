import { SECOND_US } from '../../../base/time-units.ts';

/** A table of 4,160 ids, from which a probe computes values of a known size. */
export const SETUP: readonly string[] = [
  'CREATE TABLE probe (id INT PRIMARY KEY)',
  `INSERT INTO probe VALUES ${Array.from({ length: 64 }, (_, id) => `(${id})`).join(', ')}`,
  'INSERT INTO probe SELECT 64 + 64 * a.id + b.id FROM probe a, probe b',
];

/** The reader holds only the ids, and the operator above it 16 MB of these values. */
export const WIDE = "CONCAT(id, REPEAT('x', 4000))";

/** The time limit of a probe without pressure. */
export const REFERENCE_LIMIT_US: number = 10 * SECOND_US;
