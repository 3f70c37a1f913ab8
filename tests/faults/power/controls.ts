/** Ways to break durability without a change to the product, each with an operation whose cuts must notice. */
export const CONTROLS = {
  /** The file system never flushes the disk's cache. XFS has no such option. */
  barriers: { operation: 'writes', types: ['ext4', 'btrfs'] },
  /** Files are opened without O_DSYNC. */
  'log-sync': { operation: 'writes', types: ['ext4', 'xfs', 'btrfs'] },
  /** Only folders are synced. This operation syncs one file, before it renames it. */
  'file-sync': { operation: 'export', types: ['ext4', 'xfs', 'btrfs'] },
  /** Only files are synced, so the rename itself may be lost. */
  'folder-sync': { operation: 'export', types: ['ext4', 'xfs', 'btrfs'] },
};

export type Control = keyof typeof CONTROLS;
