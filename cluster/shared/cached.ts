export * from '../../base/cached.ts';
