/** An etcd data directory cannot be migrated in place as it is. `message` is for the operator. */
export class EtcdDataError extends Error {
  override readonly name = 'EtcdDataError';

  constructor(path: string, reason: string) {
    super(`${path}: ${reason}`);
  }
}
