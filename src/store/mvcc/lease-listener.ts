/**
 * Is notified of which keys belong to which lease. The store keeps the lease id in the KeyValue and knows nothing else
 * about leases.
 */
export interface LeaseChangeListener {
  /**
   * A key that has or had a lease was written. 0 means no lease, which is also the value before a key is created and after it is
   * deleted. `keyId` is stable while the key is live. This is called within a write transaction and must not call the
   * store.
   */
  onLeaseChange(keyId: number, from: bigint, to: bigint): void;
}
