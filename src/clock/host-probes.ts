/** Detects interruptions of the host that the monotonic clock does not show, such as a suspend. The detectors are injected, so tests can simulate them. */

import { closeSync, openSync, readFileSync, readSync } from 'node:fs';
import { DisruptionMarker, VMCLOCK_HEAD_BYTES, parseVmClock } from './core/packets/vmclock.js';
import { suspendProbe, wallProbe } from './monotonic.js';

export interface HostProbes {
  /** Nanoseconds for which the host was suspended since the last call. */
  readonly slept: () => bigint;
  /** Nanoseconds by which the wall clock was stepped since the last call. */
  readonly wallStepped: () => bigint;
  /** What the hypervisor did to the virtual machine since the last call; null if nothing. */
  readonly machineDisrupted: () => string | null;
  /** The kernel's clocksource if it has changed since the last call; null otherwise. */
  readonly newClocksource: () => string | null;
}

const VMCLOCK_DEVICE = '/dev/vmclock0';
const CLOCKSOURCE = '/sys/devices/system/clocksource/clocksource0/current_clocksource';

/** Paths to read from; by default those of Linux. */
export interface ProbedPaths {
  readonly vmClock?: string | undefined;
  readonly clocksource?: string | undefined;
}

/** @returns null if it cannot be read */
export function readClocksource(path = CLOCKSOURCE): string | null {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch {
    return null;
  }
}

export function hostProbes({ vmClock = VMCLOCK_DEVICE, clocksource }: ProbedPaths = {}): HostProbes {
  const suspend = suspendProbe();
  const wall = wallProbe();
  let known = readClocksource(clocksource);
  return {
    slept: () => suspend.jump(),
    wallStepped: () => wall.jump(),
    machineDisrupted: vmClockReader(vmClock),
    newClocksource: () => {
      const now = readClocksource(clocksource);
      if (now === null || now === known) return null;
      known = now;
      return now;
    },
  };
}

/** Most machines have no VMClock device; the returned function then always gives null. */
function vmClockReader(path: string): () => string | null {
  try {
    const device = openSync(path, 'r');
    return watchVmClock(
      (buffer) => readSync(device, buffer, 0, VMCLOCK_HEAD_BYTES, 0),
      () => closeSync(device),
    );
  } catch {
    return () => null;
  }
}

/** @param read fills the buffer from the beginning of the page and returns the number of octets read */
export function watchVmClock(read: (buffer: Uint8Array) => number, close: () => void): () => string | null {
  const marker = new DisruptionMarker();
  const buffers = [new Uint8Array(VMCLOCK_HEAD_BYTES), new Uint8Array(VMCLOCK_HEAD_BYTES)] as const;
  const head = (buffer: Uint8Array): ReturnType<typeof parseVmClock> =>
    parseVmClock(buffer.subarray(0, read(buffer)));
  let closed = false;
  return () => {
    if (closed) return null;
    try {
      const first = head(buffers[0]);
      const second = head(buffers[1]);
      if (first.kind !== 'unusable') return marker.check(first, second);
    } catch {
      // During a live migration reads fail with ETIMEDOUT. The first read that succeeds afterwards shows the new marker.
      return null;
    }
    closed = true;
    close();
    return null;
  };
}
