/**
 * Reads and writes the clock's *memory*: the state that a node's clock keeps across restarts. The file is replaced atomically, so a crash
 * leaves the old or the new version intact.
 *
 * The file has two lines: the JSON body (version, host, clocksource, memory) and its SHA-256. The measured drift describes one oscillator, so
 * the drift is dropped on a different or unidentifiable host, or with another clocksource. Everything that restricts the clock is always
 * kept: faults that await a person's release, the epoch (a count of the clock's discontinuities), the latest time served, and the back-off
 * and rate limit of polling. A damaged file may have held such a fault, so the clock then starts in quarantine, and serves no time.
 */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname } from 'node:path';
import { asError } from '#base/thrown.js';
import { makeDirectory, writeFileAtomically } from '#platform/files/atomic-file.js';
import { bytesOf } from '#base/bytes.js';
import { decodeMemory, encodeMemory, freshMemory, type ClockMemory } from './core/memory.js';
import { readClocksource } from './host-probes.js';

/**
 * Version 2 added doubts about leap seconds, and `released: null`; version 3 the leap seconds entered by operators. A field that an earlier
 * program may ignore gets no new version, because that program would quarantine the clock after a rollback.
 */
const VERSION = 3;
const READABLE: readonly unknown[] = [1, 2, VERSION];

/** The oscillator that a memory belongs to. */
export interface OscillatorIdentity {
  /** The host's id. Null if unknown, which matches no host and is stored as an empty string. */
  readonly host: string | null;
  readonly clocksource: string;
}

const MACHINE_ID = '/etc/machine-id';

/**
 * Returns the machine id, or null if there is none. System images ship without the file, or with it empty or `uninitialized`
 * (machine-id(5)), which is the same on all their hosts. So is a container's name, which is therefore no substitute.
 */
export function readMachineId(path = MACHINE_ID): string | null {
  try {
    const id = readFileSync(path, 'utf8').trim();
    return /^(?!0+$)[0-9a-f]{32}$/i.test(id) ? id : null;
  } catch {
    return null;
  }
}

/** @param clocksourcePath file with the name of the kernel's clocksource; that of Linux by default */
export function readOscillatorIdentity(clocksourcePath?: string): OscillatorIdentity {
  return {
    host: process.platform === 'linux' ? readMachineId() : hostname(),
    clocksource: readClocksource(clocksourcePath) ?? 'unknown',
  };
}

export interface LoadedMemory {
  readonly memory: ClockMemory;
  /** What was not restored, and why; null if everything was, or if there was no file. */
  readonly problem: string | null;
}

const digest = (body: string): string => createHash('sha256').update(body).digest('hex');

/**
 * The quarantined memory that replaces a damaged one. Its epoch continues from the minutes since 1970, which no earlier run can have
 * reached by counting.
 */
function damaged(problem: string, wallNs: bigint): LoadedMemory {
  return {
    memory: { ...freshMemory, quarantined: true, epoch: Number(wallNs / 60_000_000_000n) },
    problem: `${problem}; the clock is quarantined. See taactl clock sources. If another clock shows that the reference is right, run taactl clock release`,
  };
}

function parseBody(body: string): { identity: OscillatorIdentity; memory: ClockMemory } | null {
  const parsed = JSON.parse(body) as {
    version?: unknown;
    host?: unknown;
    clocksource?: unknown;
    memory?: unknown;
  } | null;
  if (
    parsed === null ||
    !READABLE.includes(parsed.version) ||
    typeof parsed.host !== 'string' ||
    typeof parsed.clocksource !== 'string'
  )
    return null;
  const memory = decodeMemory(JSON.stringify(parsed.memory ?? null));
  return memory === null
    ? null
    : {
        identity: { host: parsed.host === '' ? null : parsed.host, clocksource: parsed.clocksource },
        memory,
      };
}

/** Checks and decodes the text of a memory file. */
export function interpretMemory(text: string, identity: OscillatorIdentity, wallNs: bigint): LoadedMemory {
  const [body, sum] = text.split('\n');
  if (body === undefined || sum !== digest(body)) {
    return damaged('the clock memory is damaged (checksum)', wallNs);
  }
  const parsed = parseBody(body);
  if (parsed === null) {
    return damaged('the clock memory has another version or an impossible value', wallNs);
  }
  const mismatch = identityMismatch(parsed.identity, identity);
  // Without a stored drift nothing is lost, so an unidentifiable host is not reported at each start.
  if (mismatch === null || (identity.host === null && parsed.memory.driftPpb === null))
    return { memory: parsed.memory, problem: null };
  return { memory: { ...parsed.memory, driftPpb: null }, problem: `${mismatch}; its drift was dropped` };
}

/** Explains why a memory may belong to another oscillator; null if it belongs to this one. */
function identityMismatch(stored: OscillatorIdentity, present: OscillatorIdentity): string | null {
  if (present.host === null)
    return `the clock memory may be of another host, since ${MACHINE_ID} names none (in a container, mount that of the host)`;
  if (stored.host === present.host && stored.clocksource === present.clocksource) return null;
  return `the clock memory is of ${stored.host ?? 'an unknown host'}/${stored.clocksource}`;
}

/**
 * Reads the memory. A missing file means a first start, unless the node has run before: deleting the file must not lift a
 * latch. Any other read error counts as damage.
 */
export function loadMemory(
  path: string,
  identity: OscillatorIdentity,
  wallNs: bigint,
  hasRunBefore = false,
): LoadedMemory {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      if (!hasRunBefore) return { memory: freshMemory, problem: null };
      return damaged(`the clock memory ${path} is gone, and with it what it may have forbidden`, wallNs);
    }
    return damaged(`the clock memory ${path} cannot be read (${String(error)})`, wallNs);
  }
  const { memory, problem } = interpretMemory(text, identity, wallNs);
  return { memory, problem: problem && `${path}: ${problem}` };
}

export function memoryText(memory: ClockMemory, identity: OscillatorIdentity): string {
  const body = `{"version":${VERSION},"host":${JSON.stringify(identity.host ?? '')},"clocksource":${JSON.stringify(identity.clocksource)},"memory":${encodeMemory(memory)}}`;
  return `${body}\n${digest(body)}\n`;
}

/** Writes a fresh memory for a node that starts with an existing log. An existing file is kept. */
export async function initialiseMemory(path: string): Promise<void> {
  if (existsSync(path)) return;
  await makeDirectory(dirname(path));
  await writeFileAtomically(path, bytesOf(memoryText(freshMemory, readOscillatorIdentity())));
}

/** Writes the memory file, one write at a time. If several versions are queued meanwhile, only the newest is written. */
export class MemoryWriter {
  readonly #path: string;
  #identity: OscillatorIdentity;
  readonly #onWritten: (failure: Error | null) => void;
  #waiting: ClockMemory | null = null;
  readonly #callbacks: ((isStored: boolean) => void)[] = [];
  #running: Promise<void> | null = null;

  /** @param onWritten called after every write */
  constructor(path: string, identity: OscillatorIdentity, onWritten: (failure: Error | null) => void) {
    this.#path = path;
    this.#identity = identity;
    this.#onWritten = onWritten;
  }

  /** The kernel has switched its clocksource: memories written from now on belong to the new one. */
  changeClocksource(clocksource: string): void {
    this.#identity = { ...this.#identity, clocksource };
  }

  /** @param done called when this memory, or a newer one, is on disk or has failed to get there */
  write(memory: ClockMemory, done?: (isStored: boolean) => void): void {
    this.#waiting = memory;
    if (done !== undefined) this.#callbacks.push(done);
    this.#running ??= this.#drain();
  }

  /** Resolves when everything has been written. */
  async flushed(): Promise<void> {
    while (this.#running !== null) await this.#running;
  }

  async #drain(): Promise<void> {
    while (this.#waiting !== null) {
      const memory = this.#waiting;
      const callbacks = this.#callbacks.splice(0);
      this.#waiting = null;
      let failure: Error | null = null;
      try {
        await writeFileAtomically(this.#path, bytesOf(memoryText(memory, this.#identity)));
      } catch (error) {
        failure = asError(error);
      }
      this.#onWritten(failure);
      for (const done of callbacks) done(failure === null);
    }
    this.#running = null;
  }
}
