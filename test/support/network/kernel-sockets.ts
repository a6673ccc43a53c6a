/** Counts sockets as Linux lists them. Unlike ./open-sockets.ts, this sees UDP, and the sockets that `tls.connect` opens by itself. */

import { readFileSync } from 'node:fs';

/** The IPv4 sockets that are connected to this port, and still have a file descriptor. */
export function countSocketsTo(port: number, protocol: 'tcp' | 'udp'): number {
  const lines = readFileSync(`/proc/net/${protocol}`, 'utf8').trim().split('\n').slice(1);
  return lines
    .map((line) => line.trim().split(/\s+/))
    .filter((columns) => parseInt(columns[2]?.split(':')[1] ?? '', 16) === port && columns[9] !== '0').length;
}
