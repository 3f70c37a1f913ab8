export interface FileSystem {
  readonly type: string;
  readonly mkfsFlags: string;
  readonly mountOptions: string;
  /** The units in which a write may be torn. */
  readonly sectorBytes: readonly number[];
}

const ext4: FileSystem = {
  type: 'ext4',
  mkfsFlags: '-qF -b 4096 -m 0 -N 1024 -J size=4 -E nodiscard,lazy_itable_init=0,lazy_journal_init=0',
  mountOptions: '',
  sectorBytes: [512, 4096],
};

export const FILE_SYSTEMS: Readonly<Record<string, FileSystem>> = {
  ext4,
  'ext4-writeback': { ...ext4, mountOptions: 'data=writeback,noauto_da_alloc' },
  xfs: { type: 'xfs', mkfsFlags: '-qfK', mountOptions: '', sectorBytes: [512, 4096] },
  // Its superblock of 4 KiB must be written whole.
  btrfs: { type: 'btrfs', mkfsFlags: '-qfK', mountOptions: 'nodiscard', sectorBytes: [4096] },
};
