/** The protocol's enumerations by the names that callers use: numbers by name, and names by number. */

function enumeration<const T extends Record<string, number>>(values: T): T {
  const names = Object.fromEntries(Object.entries(values).map(([name, value]) => [value, name]));
  return { ...names, ...values };
}

type Members<T> = T[keyof T];

export const SortOrder = enumeration({ None: 0, Ascend: 1, Descend: 2 });
export type SortOrder = Members<typeof SortOrder>;

export const SortTarget = enumeration({ Key: 0, Version: 1, Create: 2, Mod: 3, Value: 4 });
export type SortTarget = Members<typeof SortTarget>;

export const CompareResult = enumeration({ Equal: 0, Greater: 1, Less: 2, NotEqual: 3 });
export type CompareResult = Members<typeof CompareResult>;

export const CompareTarget = enumeration({ Version: 0, Create: 1, Mod: 2, Value: 3, Lease: 4 });
export type CompareTarget = Members<typeof CompareTarget>;

export const FilterType = enumeration({ Noput: 0, Nodelete: 1 });
export type FilterType = Members<typeof FilterType>;

export const EventType = enumeration({ Put: 0, Delete: 1 });
export type EventType = Members<typeof EventType>;

export const AlarmType = enumeration({ None: 0, Nospace: 1, Corrupt: 2 });
export type AlarmType = Members<typeof AlarmType>;

export const AlarmAction = enumeration({ Get: 0, Activate: 1, Deactivate: 2 });
export type AlarmAction = Members<typeof AlarmAction>;

export const DowngradeAction = enumeration({ Validate: 0, Enable: 1, Cancel: 2 });
export type DowngradeAction = Members<typeof DowngradeAction>;

export const Permission = enumeration({ Read: 0, Write: 1, Readwrite: 2 });
export type Permission = Members<typeof Permission>;

/** The current state of a lease. */
export const LeaseState = enumeration({ Pending: 0, Alive: 1, Revoked: 2 });
export type LeaseState = Members<typeof LeaseState>;

/** The isolation level of a software transaction. */
export const Isolation = enumeration({
  /** All reads see one revision. It commits only if no key that it read or writes has changed. */
  SerializableSnapshot: 0,
  /** All reads see one revision. It commits only if no key that it read has changed. */
  Serializable: 1,
  /** Reads may see different revisions. It commits only if no key that it read has changed. */
  RepeatableReads: 2,
  /** Reads see any committed state, and conflicts are not detected. */
  ReadCommitted: 3,
});
export type Isolation = Members<typeof Isolation>;
