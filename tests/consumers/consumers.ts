import type { Consumer } from './consumer.js';

export const CONSUMERS: readonly Consumer[] = [];
