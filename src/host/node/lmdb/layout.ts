/**
 * The layout of lmdb's file (data version 2, little-endian, 64-bit). A page begins with its number u64,
 * transaction u64, pad u16, flags u16, and the bounds u16 u16 of its free space; a meta page continues with
 * magic u32, version u32, address u64, map size u64, the roots of the free list and of the main tree, last
 * page u64, transaction u64.
 */

export const PAGE_HEADER_BYTES = 24;
export const PAGE_FLAGS_AT = 18;
/** Position of the field that holds the total size of a page's node offsets. */
export const OFFSETS_BYTES_AT = 20;
export const PageFlag = { BRANCH: 1, LEAF: 2, OVERFLOW: 4, META: 8 } as const;

export const NODE_HEADER_BYTES = 8;
export const NODE_FLAGS_AT = 4;
export const KEY_BYTES_AT = 6;
export const NodeFlag = { BIG: 1, TREE: 2, DUPLICATES: 4 } as const;

/** The record that describes a tree. */
export const TREE_BYTES = 48;
export const TREE_DEPTH_AT = 6;
export const TREE_BRANCH_PAGES_AT = 8;
export const TREE_LEAF_PAGES_AT = 16;
export const TREE_OVERFLOW_PAGES_AT = 24;
export const TREE_RECORDS_AT = 32;
export const TREE_ROOT_AT = 40;

/** Positions within a meta page. */
export const PAGE_BYTES_AT = 48;
export const FREE_TREE_AT = 48;
export const MAIN_TREE_AT = 96;
export const LAST_PAGE_AT = 144;
export const TRANSACTION_AT = 152;
export const META_BYTES = 168;
