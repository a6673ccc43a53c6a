/** A proxy that lets the laboratory cut the link between two nodes. It carries all their traffic: consensus over TCP and clock comparisons over UDP. */

import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import type { NodePorts } from './cluster-files.js';
import { LinkProxy } from './link-proxy.js';

const HOST = '127.0.0.1';

type Ports = ReadonlyMap<string, NodePorts>;

/** The proxies that node `from` connects to instead of node `to`. */
interface End {
  readonly from: string;
  readonly to: string;
  readonly stream: LinkProxy;
  readonly datagrams: Socket;
}

export class LabLink {
  readonly #ends: End[] = [];
  /** The nodes' ports, which are chosen only after the link is created. */
  #ports: Ports = new Map();
  #isCut = false;

  static async between(one: string, other: string): Promise<LabLink> {
    const link = new LabLink();
    await link.#addProxies(one, other);
    await link.#addProxies(other, one);
    return link;
  }

  async #addProxies(from: string, to: string): Promise<void> {
    const portOf = (node: string): number | null => this.#ports.get(node)?.peers ?? null;
    const datagrams = createSocket('udp4');
    datagrams.bind(0, HOST);
    await once(datagrams, 'listening');
    datagrams.on('message', (bytes, { port }) => {
      const onward = portOf(port === portOf(to) ? from : to);
      // Send errors are ignored, like packet loss on a real link.
      if (!this.#isCut && onward !== null) datagrams.send(bytes, onward, HOST, () => undefined);
    });
    this.#ends.push({ from, to, datagrams, stream: await LinkProxy.start(() => portOf(to)) });
  }

  readonly peerAddress = (from: string, to: string, ports: Ports): string =>
    this.#address(from, to, ports, ({ stream }) => stream.port);

  readonly clockAddress = (from: string, to: string, ports: Ports): string =>
    this.#address(from, to, ports, ({ datagrams }) => datagrams.address().port);

  #address(from: string, to: string, ports: Ports, portOf: (end: End) => number): string {
    this.#ports = ports;
    const end = this.#ends.find((each) => each.from === from && each.to === to);
    return `${HOST}:${end === undefined ? (ports.get(to) as NodePorts).peers : portOf(end)}`;
  }

  get isCut(): boolean {
    return this.#isCut;
  }

  cut(): void {
    this.#isCut = true;
    for (const { stream } of this.#ends) stream.cut();
  }

  mend(): void {
    this.#isCut = false;
    for (const { stream } of this.#ends) stream.heal();
  }

  async close(): Promise<void> {
    for (const { stream, datagrams } of this.#ends.splice(0)) {
      datagrams.close();
      await stream.close();
    }
  }
}
