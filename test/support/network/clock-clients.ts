/** Lists each network client that a node's clock uses, with a test server that answers the client. */

import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { HOUR_MS, taiNs } from '#base/time/types.js';
import { profiles } from '#clock/core/profile.js';
import { openDatagramPort } from '#clock/datagram-port.js';
import { readWall } from '#clock/monotonic.js';
import { answerNtp } from '#clock/ntp-server/server.js';
import { establishKeys } from '#clock/nts/key-establishment.js';
import { NtsLink } from '#clock/nts/link.js';
import { PeerSocket, type PeerSocketOptions } from '#clock/peer-socket.js';
import { NtpLink, type LinkHost, type SourceLink } from '#clock/source-link.js';
import { LinkProxy } from '#lab/link-proxy.js';
import type { HostPort } from '#platform/wire/host-port.js';
import { listenOn } from '#rpc/connections.js';
import { directoryFor } from '../directory-for.js';
import { NtsServer } from './nts-server.js';
import { privateCa } from '../node/runtime/delivery/private-ca.js';
import type { Cell } from './cells.js';

interface Server {
  /** Takes requests, and answers none. */
  fallSilent(): void;
  /** Connections from before stay silent. */
  comeBack(): void;
}

export interface ClockClient {
  /** Starts a server on the client's port of this IP address. */
  serve(host: string): Promise<Server>;
  ask(): void;
  /** How many valid answers it has got. */
  readonly answers: () => number;
  /** What it has told its operator. */
  readonly complaints: () => readonly string[];
  /** Whether it has met the silence for long enough to give up what it had. */
  readonly hasGivenUp: () => boolean;
  close(): void;
}

/** A UDP server that can be made silent. */
async function datagramServer(
  cell: Cell,
  at: HostPort,
  answer: (request: Buffer) => Uint8Array | null,
): Promise<Server> {
  const { socket, close } = await openDatagramPort(at);
  cell.teardown(close);
  let isSilent = false;
  socket.on('message', (request, from) => {
    const response = isSilent ? null : answer(request);
    if (response !== null) socket.send(response, from.port, from.address);
  });
  return { fallSilent: () => void (isSilent = true), comeBack: () => void (isSilent = false) };
}

function ntpResponse(request: Uint8Array): Uint8Array {
  const now = () => ({ posixNs: readWall(), boundNs: 1n, leap: 0 }) as const;
  const exchange = answerNtp(request.subarray(0, 48), { stratum: 1, refid: 0, now });
  return exchange.outcome === 'answered' ? exchange.response : new Uint8Array(0);
}

/** Stands for the clock's thread. Its pauses are fifty times shorter, and the hourly look-up, which would hide a fault, never comes. */
class Source implements LinkHost {
  readonly inputs: Parameters<LinkHost['handle']>[0][] = [];
  establish = (): void => undefined;
  #isStopped = false;

  handle(input: Source['inputs'][number]): void {
    this.inputs.push(input);
  }

  later(ms: number, task: () => void): void {
    if (ms < HOUR_MS) setTimeout(() => this.#isStopped || task(), ms / 50).unref();
  }

  count(kind: string): number {
    return this.inputs.filter((input) => input.kind === kind).length;
  }

  drive(link: SourceLink): Pick<ClockClient, 'ask' | 'answers' | 'complaints' | 'close'> {
    link.start();
    return {
      ask: () => {
        const found = this.inputs.findLast((input) => input.kind === 'addresses');
        for (const address of found?.addresses ?? []) link.ask(address);
      },
      complaints: () => this.inputs.filter((input) => input.kind === 'trouble').map(({ detail }) => detail),
      answers: () =>
        this.inputs.filter((input) => input.kind === 'answer' && input.exchange.authentication !== 'bad')
          .length,
      close: () => {
        this.#isStopped = true;
        link.close();
      },
    };
  }
}

function ntp(cell: Cell, { host, port }: HostPort): ClockClient {
  const source = new Source();
  return {
    ...source.drive(
      new NtpLink('ntp', { kind: 'ntp', hosts: [host], port, key: null }, profiles.leased, source),
    ),
    serve: (at) => datagramServer(cell, { host: at, port }, ntpResponse),
    hasGivenUp: () => source.count('noAnswer') > 5,
  };
}

/** Keys are established on the TCP port with the same number. */
function nts(cell: Cell, { host, port }: HostPort): ClockClient {
  const ca = privateCa(directoryFor(cell));
  const source = new Source();
  const link = new NtsLink('nts', profiles['public-nict'], source);
  const keys = { server: host, port, ca: readFileSync(ca.file, 'utf8') };
  source.establish = () => void establishKeys(keys).then((result) => link.established(result));
  let troublesBefore = 0;
  const serve = async (at: string): Promise<Server> => {
    const server = new NtsServer(ca.issue({ dnsNames: [host] }), port);
    const keyPort = await listenOn(server.keyServer, { host: '127.0.0.1', port: 0 });
    const proxy = await LinkProxy.start(() => keyPort, { host: at, port });
    cell.teardown(() => proxy.close().then(() => server.keyServer.close()));
    const time = await datagramServer(cell, { host: at, port }, (request) =>
      server.protect(request, ntpResponse(request)),
    );
    return {
      fallSilent: () => {
        troublesBefore = source.count('trouble');
        proxy.cut();
        time.fallSilent();
      },
      comeBack: () => {
        proxy.forget();
        time.comeBack();
      },
    };
  };
  return { ...source.drive(link), serve, hasGivenUp: () => source.count('trouble') > troublesBefore };
}

function peers(_cell: Cell, address: HostPort): ClockClient {
  const key = { id: 1, outgoing: randomBytes(16), incoming: randomBytes(16), shared: true };
  const sockets: PeerSocket[] = [];
  const complaints: string[] = [];
  let answers = 0;
  let unanswered = 0;
  const open = (at: HostPort, others: PeerSocketOptions['peers']): PeerSocket => {
    const socket = new PeerSocket({
      ...at,
      peers: others,
      stampAt: (mono) => ({ mono, earliest: taiNs(mono), latest: taiNs(mono) }),
      ownState: () => ({ state: 'synchronised', disputed: false, epoch: 1, ratePpb: 0n, rhoPpb: 1n }),
      onAsked: () => undefined,
      onAnswer: () => void ([answers, unanswered] = [answers + 1, 0]),
      onFailure: (detail) => void complaints.push(detail),
    });
    sockets.push(socket);
    return socket;
  };
  const tokyo = open({ host: '127.0.0.1', port: 0 }, [{ name: 'osaka', ...address }]);
  tokyo.setKeys('osaka', [key]);
  return {
    serve: (host) => {
      const osaka = open({ host, port: address.port }, []);
      // Without the key, a node answers nothing. It then counts its responses anew, so the asking node must take the key as new too.
      const comeBack = (): void => {
        tokyo.setKeys('osaka', []);
        tokyo.setKeys('osaka', [key]);
        osaka.setKeys('tokyo', [{ ...key, outgoing: key.incoming, incoming: key.outgoing }]);
      };
      comeBack();
      return Promise.resolve({ fallSilent: () => osaka.setKeys('tokyo', []), comeBack });
    },
    ask: () => tokyo.ask(++unanswered, ['osaka']),
    answers: () => answers,
    complaints: () => complaints,
    hasGivenUp: () => unanswered > 5,
    close: () => sockets.forEach((socket) => socket.close()),
  };
}

export const clockClients = { 'the comparison of clocks': peers, NTP: ntp, NTS: nts } as const;
