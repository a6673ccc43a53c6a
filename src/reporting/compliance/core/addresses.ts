/** Classifies host names and IP addresses by their text alone: loopback, public, or belonging to NICT. */

import { isLoopback } from '#base/loopback.js';

const plain = (host: string): string => host.toLowerCase().replace(/^\[|\]$|\.$/g, '');

/** RFC 1918, RFC 3927, RFC 6598, and "this network". */
const PRIVATE_V4 =
  /^(0|10|169\.254|172\.(1[6-9]|2\d|3[01])|192\.168|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\./;
/** Only 2000::/3 is assigned for global unicast. */
const GLOBAL_V6 = /^[23][0-9a-f]{3}:/;
const LOCAL_NAME = /^[^.]+$|\.(local|localdomain|internal|intranet|lan|corp|home|home\.arpa|test|invalid)$/;

/** Whether people outside the operator's own network could reach it. */
export function isPublic(host: string): boolean {
  const name = plain(host);
  if (isLoopback(name)) return false;
  if (name.includes(':')) return GLOBAL_V6.test(name);
  return /^[\d.]+$/.test(name) ? !PRIVATE_V4.test(name) : !LOCAL_NAME.test(name);
}

export const isOfNict = (host: string): boolean => /^[a-z0-9.-]+\.nict\.(go\.)?jp$/.test(plain(host));
