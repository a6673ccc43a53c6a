/**
 * UDP sockets with the kernel's software time stamps (SO_TIMESTAMPING), through the C library of 64-bit Linux. Node offers no way to read
 * such stamps.
 *
 * The file descriptors of these sockets must never be handed to Node. The stamp of a sent packet waits in the socket's error queue, and a
 * `dgram` socket with such an entry can abort Node.
 */

import { createRequire } from 'node:module';
import type Koffi from 'koffi';
import { NS_PER_S } from '#base/time/types.js';
import type { Range } from '../core/peer-relation.js';
import { readMono } from '../monotonic.js';
import type { Destination } from '../request-socket.js';

export interface Received {
  readonly bytes: Uint8Array;
  /** CLOCK_REALTIME at its arrival; null if the kernel gave no stamp. */
  readonly wallNs: bigint | null;
}

/** No call blocks. */
export interface Kernel {
  /** @returns the descriptor of a connected socket that stamps both directions; null if there is none, for example without a route */
  connect(to: Destination): number | null;
  /** @returns whether the kernel took the packet */
  send(socket: number, packet: Uint8Array): boolean;
  /** `failed`: the network has reported an error, such as a closed port. */
  receive(socket: number): Received | 'nothing' | 'failed';
  /** CLOCK_REALTIME when the packet went to the first network device; null while it has not, or if the device gives no stamp. */
  sentAt(socket: number): bigint | null;
  close(socket: number): void;
  /** CLOCK_REALTIME − CLOCK_MONOTONIC. */
  wallOffset(): Range;
  /** Gives up what `openKernel` has opened. */
  release(): void;
}

// These numbers are the same on x86-64 and on 64-bit ARM.
const PROCESSORS: readonly string[] = ['x64', 'arm64'];
const AF_INET = 2;
const AF_INET6 = 10;
const SOCK_DGRAM = 2;
const SOCK_NONBLOCK = 0x800;
const SOCK_CLOEXEC = 0x80000;
const SOL_SOCKET = 1;
const SO_TIMESTAMPING = 37;
const TX_SOFTWARE = 0x2;
const RX_SOFTWARE = 0x8;
const SOFTWARE = 0x10;
const OPT_TSONLY = 0x800;
const MSG_ERRQUEUE = 0x2000;
const EAGAIN = 11;
const CLOCK_REALTIME = 0;
/** Size of `struct cmsghdr`: a length of 8 bytes, a level and a type. Each message is padded to 8 bytes. */
const CONTROL_HEADER = 16;

type Call = (...values: readonly unknown[]) => number;

/** @throws if koffi or the C library is missing */
function bindLibc() {
  const koffi = createRequire(import.meta.url)('koffi') as typeof Koffi;
  // By name, so that a preloaded library such as libfaketime does not answer: the kernel's stamps are on the real clock.
  const library = koffi.load('libc.so.6');
  const bind = (prototype: string): Call => library.func(prototype) as Call;
  const message = koffi.struct({
    name: 'void *',
    nameLength: 'uint',
    vectors: koffi.pointer(koffi.struct({ base: 'void *', length: 'size_t' })),
    vectorCount: 'size_t',
    control: 'void *',
    controlLength: 'size_t',
    flags: 'int',
  });
  return {
    /** Kept, because koffi unloads a library that is garbage. */
    library,
    errno: (): number => koffi.errno(),
    socket: bind('int socket(int, int, int)'),
    setsockopt: bind('int setsockopt(int, int, int, void *, uint)'),
    inetPton: bind('int inet_pton(int, str, void *)'),
    connect: bind('int connect(int, void *, uint)'),
    send: bind('long send(int, void *, size_t, int)'),
    recvmsg: library.func('recvmsg', 'long', ['int', koffi.pointer(message), 'int']) as Call,
    close: bind('int close(int)'),
    clockGettime: bind('int clock_gettime(int, void *)'),
  };
}

/** The software stamp among the control messages, which are followed by zeros. */
function stampIn(control: Buffer): bigint | null {
  for (let at = 0; at + 2 * CONTROL_HEADER <= control.length;) {
    const length = control.readUInt32LE(at);
    if (length < CONTROL_HEADER) break;
    if (control.readInt32LE(at + 8) === SOL_SOCKET && control.readInt32LE(at + 12) === SO_TIMESTAMPING)
      return control.readBigInt64LE(at + 16) * NS_PER_S + control.readBigInt64LE(at + 24);
    at += Math.ceil(length / 8) * 8;
  }
  return null;
}

class LinuxKernel implements Kernel {
  readonly #c = bindLibc();
  readonly #timespec = new BigInt64Array(new ArrayBuffer(16));
  readonly #control = Buffer.alloc(256);
  readonly #payload = Buffer.alloc(2048);
  /** The kernel stamps arriving packets only while some socket asks for that, and begins a moment after the first one has asked. */
  readonly #keeper: number;

  constructor() {
    const keeper = this.#open(AF_INET);
    if (keeper === null) throw new Error('the kernel refuses a socket with SO_TIMESTAMPING');
    this.#keeper = keeper;
  }

  #open(domain: number): number | null {
    const socket = this.#c.socket(domain, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (socket < 0) return null;
    const flags = Int32Array.of(TX_SOFTWARE | RX_SOFTWARE | SOFTWARE | OPT_TSONLY);
    if (this.#c.setsockopt(socket, SOL_SOCKET, SO_TIMESTAMPING, flags, flags.byteLength) === 0) return socket;
    this.close(socket);
    return null;
  }

  connect({ address, family, port }: Destination): number | null {
    // `struct sockaddr_in6`, or `struct sockaddr_in` with room to spare.
    const [domain, addressAt] = family === 6 ? [AF_INET6, 8] : [AF_INET, 4];
    const name = Buffer.alloc(28);
    name.writeUInt16LE(domain, 0);
    name.writeUInt16BE(port, 2);
    if (this.#c.inetPton(domain, address, name.subarray(addressAt)) !== 1) return null;
    const socket = this.#open(domain);
    if (socket === null || this.#c.connect(socket, name, name.length) === 0) return socket;
    this.close(socket);
    return null;
  }

  send(socket: number, packet: Uint8Array): boolean {
    return this.#c.send(socket, packet, packet.length, 0) === packet.length;
  }

  receive(socket: number): Received | 'nothing' | 'failed' {
    const length = this.#read(socket, 0);
    if (length < 0) return this.#c.errno() === EAGAIN ? 'nothing' : 'failed';
    return { bytes: new Uint8Array(this.#payload.subarray(0, length)), wallNs: stampIn(this.#control) };
  }

  sentAt(socket: number): bigint | null {
    return this.#read(socket, MSG_ERRQUEUE) < 0 ? null : stampIn(this.#control);
  }

  #read(socket: number, flags: number): number {
    const payload = this.#payload;
    const control = this.#control.fill(0);
    const vectors = { base: payload, length: payload.length };
    const unused = { name: null, nameLength: 0, flags: 0 };
    const message = { ...unused, vectors, vectorCount: 1, control, controlLength: control.length };
    return this.#c.recvmsg(socket, message, flags);
  }

  close(socket: number): void {
    this.#c.close(socket);
  }

  /** The narrowest of three readings, because the first one runs on cold caches. */
  wallOffset(): Range {
    const readings = [this.#readWallOffset(), this.#readWallOffset(), this.#readWallOffset()];
    return readings.reduce((a, b) => (b.hi - b.lo < a.hi - a.lo ? b : a));
  }

  #readWallOffset(): Range {
    const before = readMono();
    this.#c.clockGettime(CLOCK_REALTIME, this.#timespec);
    const after = readMono();
    const [seconds = 0n, nanoseconds = 0n] = this.#timespec;
    const wallNs = seconds * NS_PER_S + nanoseconds;
    return { lo: wallNs - after, hi: wallNs - before };
  }

  release(): void {
    this.close(this.#keeper);
  }
}

/** Only this call loads koffi. @throws with the reason if this machine cannot give the stamps */
export function openKernel(): Kernel {
  const { platform, arch } = process;
  if (platform !== 'linux' || !PROCESSORS.includes(arch))
    throw new Error(`they need Linux on x86-64 or ARM64, and this is ${platform} on ${arch}`);
  return new LinuxKernel();
}
