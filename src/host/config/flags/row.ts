import type { FlagKind, FlagSpec } from '../../../base/flags/go-flags.ts';

export type Row = readonly [
  name: string,
  kind: FlagKind,
  fallback: string,
  status: FlagSpec['status'],
  usage: string,
];
