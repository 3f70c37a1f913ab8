/** A disk and a backend that are gone with the server: for tests, and for programs that need a store while they run. */
import { MemorySpool } from '../../member/server/index.ts';
import { MemoryBackend, MemoryDisk, openDataDir } from '../../store/storage/index.ts';
import type { OpenStorage } from './storage.ts';

/** Files of a log are filled with zeros when they are made, which costs memory here and time at the start. */
const SMALL_SEGMENTS = { segmentBytesFirst: 64 * 1024, segmentBytesMax: 4 * 1024 * 1024 };

export const openInMemory: OpenStorage = async (config, log) => {
  const disk = new MemoryDisk();
  const folders = await openDataDir(disk, config.dataDir, { log });
  return {
    disk,
    folders,
    segments: SMALL_SEGMENTS,
    openBackend: async () => new MemoryBackend(),
    openSpool: async () => new MemorySpool(),
  };
};
