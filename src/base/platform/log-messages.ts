/** The messages of the log that a program looks for. It shares the constant with the code that logs the line. */

/** Lines of level `info` that a person at a terminal sees too. */
export const Notable = {
  WAITING_FOR_PEERS: 'this member has no data and is waiting for its peers',
  WAITING_FOR_DISCOVERY: 'waiting for peers from discovery service',
  FINISHING_SWITCH: 'finishing an interrupted switch between etcd and Quoin',
  TAKING_OVER: 'taking over the data directory of etcd',
  TOOK_OVER: 'took over the data directory of etcd',
  RESTORING: 'restoring from the archive',
  STILL_RESTORING: 'still restoring from the archive',
  RESTORED: 'restored from the archive',
  STANDBY_READY: 'ready to serve serializable reads as a standby',
  STANDBY_FOLLOWS: 'the standby follows the archive again',
  STANDBY_PROMOTED: 'promoted the standby',
  BACKUP_WORKS: 'the backup works again',
  SIZE_CHANGED: 'the wanted cluster size has changed',
  RECEIVING_SNAPSHOT: 'receiving database snapshot',
  APPLIED_SNAPSHOT: 'applied snapshot',
  RELOADED_TLS: 'reloaded TLS files',
} as const;

/** Lines that a terminal shows in other words, or only at certain times. */
export const Reworded = {
  DEFAULT_NAME: "it isn't recommended to use default name, please set a value for --name",
  NOT_PUBLISHED: 'failed to publish local member to cluster through raft',
  READY: 'ready to serve client requests',
  CONSOLE_LINK: 'open the console with this link',
  AUTOMATIC_ACTION: 'automatic action',
  SHUTTING_DOWN: 'received signal; shutting down',
} as const;
