/** A certificate by which a client logs in. */
export interface ClientCertificate {
  /** Its common name, or '' if it has none. */
  readonly name: string;
  /** The role that its user must hold. Only those that a cluster file has issued need one. */
  readonly role?: string;
}

/** The store lists a certificate that a cluster file has issued as an empty role of its user (decision 26). */
const PREFIX = 'certificate/';

/** `serial` is the certificate's serial number, in hexadecimal. */
export const certificateRole = (serial: string): string => PREFIX + serial.toLowerCase();

/** Returns the serial numbers of the certificates that the roles list. */
export const listedSerials = (roles: readonly string[]): string[] =>
  roles.filter((role) => role.startsWith(PREFIX)).map((role) => role.slice(PREFIX.length));
