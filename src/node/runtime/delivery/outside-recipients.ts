/**
 * Chooses the recipient addresses with which a node tests whether its mail server relays. A server accepts mail for its own domains from
 * anybody, so the test needs an address outside those domains.
 */

import { domainToASCII } from 'node:url';
import { senderAddress, type SmtpConfig } from '../config/notices.js';

/** The e-mail addresses of the subscribers. */
export type MailContacts = () => AsyncIterable<string> | Iterable<string>;

/** Stands for a subscriber while there is none. The domain is reserved, and takes no mail (RFC 2606). */
export const STAND_IN = 'postmaster@example.com';

/** Servers hold many refused recipients against their client. */
const MAX_TRIED = 3;

function domainOf(address: string): string {
  const domain = address.replace(/^.*@/, '').toLowerCase();
  return domainToASCII(domain) || domain;
}

/** Whether one domain is the other, or lies below it. `a.co.jp` and `b.co.jp` are not related. */
const areRelated = (a: string, b: string): boolean => `.${a}`.endsWith(`.${b}`) || `.${b}`.endsWith(`.${a}`);

/** Every domain that takes mail should have this address (RFC 5321 §4.5.1), but not all do. */
export const postmasterOf = (address: string): string => `postmaster@${domainOf(address)}`;

/**
 * Up to three addresses of subscribers outside the sender's domain, its parent domains and its subdomains. If there are none, notices need no
 * relay to other organisations, and the addresses in those parent domains and subdomains are chosen.
 */
export async function contactsToTry(smtp: SmtpConfig, contacts: MailContacts): Promise<readonly string[]> {
  const own = domainOf(senderAddress(smtp.sender));
  const outside = await chooseContacts(contacts, (domain) => !areRelated(domain, own));
  return outside.length > 0 ? outside : chooseContacts(contacts, (domain) => domain !== own);
}

/** Different domains come first, because a domain that has ended takes all its addresses with it. */
async function chooseContacts(
  contacts: MailContacts,
  isWanted: (domain: string) => boolean,
): Promise<readonly string[]> {
  const firstOfDomain = new Map<string, string>();
  const others: string[] = [];
  for await (const address of contacts()) {
    const domain = domainOf(address);
    if (!isWanted(domain)) continue;
    if (firstOfDomain.has(domain)) others.push(address);
    else firstOfDomain.set(domain, address);
    if (firstOfDomain.size === MAX_TRIED) break;
  }
  return [...new Set([...firstOfDomain.values(), ...others])].slice(0, MAX_TRIED);
}
