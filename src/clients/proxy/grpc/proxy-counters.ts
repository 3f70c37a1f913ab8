/** A proxy's counters, as plain numbers. */
export class ProxyCounters {
  /** Watches that need none of their own at a member, since others watch the same. */
  watchersCoalesced = 0;
  /** Events that a member did not have to send for them. */
  eventsCoalesced = 0;
  /** Serializable ranges that were answered with others, and those that a member was asked for. */
  rangesJoined = 0;
  rangesAsked = 0;
  /** The number of ranges in flight. */
  rangesOpen = 0;
}
