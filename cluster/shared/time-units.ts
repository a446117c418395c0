export * from '../../base/time-units.ts';
