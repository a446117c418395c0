import { expect, test } from 'vitest';
import { withValues } from './bound-values.ts';

test('values replace only placeholders, and stay literals', () => {
  const sql = "SELECT '?', `a?`, ? -- why?\n  /* ? */, ?, ?, ?";
  expect(withValues(sql, ["it's  -- ?", null, 2n ** 60n, { hex: 'ff' }])).toBe(
    "SELECT '?', `a?`, 'it''s  -- ?' /* ? */, NULL, 1152921504606846976, x'ff'",
  );
});
