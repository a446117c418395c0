export * from '../../base/usage-error.ts';
