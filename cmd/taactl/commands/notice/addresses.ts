/** Addresses of contacts, from the way people type and paste them. */

import { domainToASCII } from 'node:url';

/** Full-width characters become ASCII, and a domain of another script is written as DNS has it. */
export function emailOf(text: string): string {
  const plain = text.normalize('NFKC').trim();
  const at = plain.lastIndexOf('@');
  return at < 0 ? plain : `${plain.slice(0, at)}@${domainToASCII(plain.slice(at + 1))}`;
}

export const urlOf = (text: string): string => (URL.canParse(text.trim()) ? new URL(text.trim()).href : text);
