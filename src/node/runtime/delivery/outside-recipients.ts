/**
 * Chooses the addresses with which a node tries whether its mail server relays. A server takes mail for its own domain from anybody, so only
 * an address outside the sender's domain shows that. The daily check and the transport of notices both use these addresses.
 */

import { senderAddress, type SmtpConfig } from '../config/notices.js';

/** The e-mail addresses of the subscribers. */
export type MailContacts = () => AsyncIterable<string> | Iterable<string>;

/** Stands for a subscriber while there is none. The domain is reserved, and takes no mail (RFC 2606). */
export const STAND_IN = 'postmaster@example.com';

/** Servers hold many refused recipients against their client. */
const MAX_TRIED = 3;

const domainOf = (address: string): string => address.replace(/^.*@/, '').toLowerCase();

export const isOutside = (address: string, { sender }: SmtpConfig): boolean =>
  domainOf(address) !== domainOf(senderAddress(sender));

/** Every domain that takes mail should have this address (RFC 5321 §4.5.1), but not all do. */
export const postmasterOf = (address: string): string => `postmaster@${domainOf(address)}`;

/**
 * Up to three addresses of subscribers outside the sender's domain. Different domains come first, because a domain that has ended takes all
 * its addresses with it.
 * @param except an address to leave out
 */
export async function outsideContacts(
  smtp: SmtpConfig,
  contacts: MailContacts,
  except = '',
): Promise<readonly string[]> {
  const firstOfDomain = new Map<string, string>();
  const others: string[] = [];
  for await (const address of contacts()) {
    if (!isOutside(address, smtp) || address.toLowerCase() === except.toLowerCase()) continue;
    if (firstOfDomain.has(domainOf(address))) others.push(address);
    else firstOfDomain.set(domainOf(address), address);
    if (firstOfDomain.size === MAX_TRIED) break;
  }
  return [...new Set([...firstOfDomain.values(), ...others])].slice(0, MAX_TRIED);
}
