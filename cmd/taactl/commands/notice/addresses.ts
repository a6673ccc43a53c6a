/** Normalises contact addresses as people type or paste them. */

import { domainToASCII } from 'node:url';

/** Full-width characters become ASCII, and an internationalised domain becomes Punycode. */
export function emailOf(text: string): string {
  const plain = text.normalize('NFKC').trim();
  const at = plain.lastIndexOf('@');
  return at < 0 ? plain : `${plain.slice(0, at)}@${domainToASCII(plain.slice(at + 1))}`;
}

export const urlOf = (text: string): string => (URL.canParse(text.trim()) ? new URL(text.trim()).href : text);
