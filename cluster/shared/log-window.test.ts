import { expect, it } from 'vitest';
import { LogWindow } from './log-window.ts';

it('remembers the term with which each entry was first applied', () => {
  const log = new LogWindow();
  for (let index = 6; index < 3000; index++) log.applied(index, index % 7);
  for (let index = 6; index < 3000; index++) expect(log.termAt(index)).toBe(index % 7);
  expect(log.termAt(5)).toBeUndefined();
  expect(log.termAt(3000)).toBeUndefined();
});

it('evicts an entry after 4,096 newer ones, and accepts nothing older', () => {
  const log = new LogWindow();
  for (let index = 1; index <= 5000; index++) log.applied(index, 3);
  expect(log.termAt(904)).toBeUndefined();
  expect(log.termAt(905)).toBe(3);
  log.applied(10, 4);
  expect(log.termAt(10)).toBeUndefined();
});

it('remembers when a leader first applied an entry, and detects a repetition', () => {
  const log = new LogWindow();
  for (let index = 1; index <= 200; index++) expect(log.led(index, index * 10)).toBe(true);
  expect(log.led(150, 9999)).toBe(false);
  expect(log.ledAt(150)).toBe(1500);
  expect(log.ledAt(201)).toBeUndefined();
});
