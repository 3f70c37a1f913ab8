/** The encoded field keys of a TxnRequest and the messages in it. */
export const TxnKey = {
  COMPARE: 0x0a,
  SUCCESS: 0x12,
  FAILURE: 0x1a,
  OP_RANGE: 0x0a,
  OP_PUT: 0x12,
  OP_DELETE: 0x1a,
  OP_TXN: 0x22,
  RANGE_KEY: 0x0a,
  RANGE_END: 0x12,
  TARGET: 0x10,
  COMPARED_KEY: 0x1a,
  CREATE_REVISION: 0x28,
  MOD_REVISION: 0x30,
  COMPARE_RANGE_END: 0x202,
  /** Matches no field. */
  NONE: 0,
} as const;
