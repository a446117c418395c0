import { expect, test } from 'vitest';
import { formatPlace, parsePlace } from './moment-link.ts';

test('a link keeps its section, its time to the microsecond, its event and its range', () => {
  const range = { fromUs: 1, toUs: 86_400_000_000 };
  const place = { section: 'logs', moment: { atUs: 21_599_000_001, event: 0 }, range };
  expect(formatPlace(place)).toBe('#logs&t=21599.000001&event=0&range=0.000001..86400');
  expect(parsePlace(formatPlace(place))).toEqual(place);
});

test('a time may be written as the report prints it', () => {
  expect(parsePlace('#t=0:37:12.123').moment).toEqual({ atUs: 2_232_123_000 });
});

test.each(['', '#t=soon', '#t=-1&range=5', '#range=a..b&event=2'])('"%s" moves nothing', (hash) => {
  expect(parsePlace(hash)).toEqual({});
});
