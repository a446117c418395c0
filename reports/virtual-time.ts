export * from '../base/virtual-time.ts';
