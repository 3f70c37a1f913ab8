import { API_VERSION, QUOIN_VERSION } from '../../rpc/wire/version.ts';

export function printVersion(): void {
  console.log(`etcd Version: ${API_VERSION}`);
  console.log(`Quoin Version: ${QUOIN_VERSION}`);
  console.log(`Node.js Version: ${process.version}`);
  console.log(`OS/Arch: ${process.platform}/${process.arch}`);
}
