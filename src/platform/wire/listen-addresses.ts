/**
 * Opens the ports of a listener of a node or an agent. A host name in the configuration stands for all of its addresses that this machine
 * can listen on, because a client may choose any of them.
 */

import { promises as dns } from 'node:dns';
import type { HostPort } from './host-port.js';

export interface OpenPort {
  readonly port: number;
  close(): unknown;
}

/** For example, `localhost` may name `::1` on a machine without IPv6. No other program can listen on such an address either. */
const NOT_OF_THIS_MACHINE: readonly unknown[] = ['EADDRNOTAVAIL', 'EAFNOSUPPORT'];

/**
 * systemd gives a host's own name also its link-local addresses, fe80::/10. Such an address needs the name of its interface, which
 * `dns.lookup` drops, so it cannot be opened. No client in another network could use it anyway.
 */
const LINK_LOCAL = /^fe[89ab][0-9a-f]:/i;

const isUnusable = (address: string, { code }: NodeJS.ErrnoException): boolean =>
  NOT_OF_THIS_MACHINE.includes(code) || (code === 'EINVAL' && LINK_LOCAL.test(address));

/**
 * Opens one port on each address of the host name that this machine has. With port 0, the first address chooses the port for all.
 *
 * @returns at least one open port
 * @throws the system's error, if the machine has none of the addresses, or if one of them fails for another reason, such as a port in
 * use. Nothing stays open then
 */
export async function openEachAddress<Open extends OpenPort>(
  { host, port }: HostPort,
  open: (address: HostPort) => Promise<Open>,
): Promise<readonly [Open, ...Open[]]> {
  const found = await dns.lookup(host, { all: true });
  const opened: Open[] = [];
  let missing: unknown;
  for (const address of new Set(found.map((each) => each.address))) {
    try {
      opened.push(await open({ host: address, port: opened[0]?.port ?? port }));
    } catch (error) {
      missing ??= error;
      if (isUnusable(address, error as NodeJS.ErrnoException)) continue;
      await closeAll(opened);
      throw error;
    }
  }
  const [first, ...others] = opened;
  if (first === undefined) throw missing;
  return [first, ...others];
}

export async function closeAll(ports: readonly OpenPort[]): Promise<void> {
  for (const port of ports) await port.close();
}
