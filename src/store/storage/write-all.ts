import type { DiskFile } from '../../base/platform/index.ts';

export function writeAll(file: DiskFile, bytes: Uint8Array, offset = 0): Promise<void> {
  return new Promise((resolve, reject) => {
    file.write(bytes, offset, (error) => (error === undefined ? resolve() : reject(error)));
  });
}
