import { expect, test } from 'vitest';
import { short } from './wording.ts';

test('abbreviated timestamps keep their order, and other ids four digits', () => {
  expect(short('471534117974704134 > 471534117948227590')).toBe('…74704134 > …48227590');
  expect(short('5378344503172202011, 9223372036854775808')).toBe('…2011, …5808');
});
