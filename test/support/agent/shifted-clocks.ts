/**
 * Loaded into an agent with `--import` to falsify its clocks. The file `CLOCK_SHIFTS` begins with three numbers of milliseconds. The first
 * is the time that the monotonic clock and the uptime have lost, as in a virtual machine that was paused without noticing. The second is
 * the offset of the wall clock. The third is the real uptime at which the host is taken to have booted. A fourth number counts the reboots,
 * each of which changes the boot id.
 */

import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const { openSync, readFileSync, readSync } = fs;
const shiftsFile = openSync(process.env['CLOCK_SHIFTS'] ?? '', 'r');
const text = Buffer.alloc(64);
const monotonic = process.hrtime.bigint.bind(process.hrtime);
const wall = Date.now;

function shifts(): Readonly<Record<'lostMs' | 'wallMs' | 'bootMs' | 'reboots', number>> {
  const length = readSync(shiftsFile, text, 0, text.length, 0);
  const [lostMs = 0, wallMs = 0, bootMs = 0, reboots = 0] = text
    .toString('latin1', 0, length)
    .trim()
    .split(/ +/)
    .map(Number);
  return { lostMs, wallMs, bootMs, reboots };
}

process.hrtime.bigint = () => monotonic() - BigInt(shifts().lostMs) * 1_000_000n;
Date.now = () => wall() + shifts().wallMs;

let uptimeFile: number | null = null;
Object.assign(fs, {
  readFileSync(...args: Parameters<typeof readFileSync>): string | Buffer {
    const contents = readFileSync(...args);
    return args[0] === '/proc/sys/kernel/random/boot_id'
      ? `${shifts().reboots}${String(contents)}`
      : contents;
  },
  openSync(...args: Parameters<typeof openSync>): number {
    const file = openSync(...args);
    if (args[0] === '/proc/uptime') uptimeFile = file;
    return file;
  },
  readSync(
    file: number,
    buffer: Buffer,
    ...rest: [offset: number, length: number, position: number]
  ): number {
    const length = readSync(file, buffer, ...rest);
    if (file !== uptimeFile) return length;
    const { lostMs, bootMs } = shifts();
    const seconds = parseFloat(buffer.toString('latin1', 0, length)) - (lostMs + bootMs) / 1000;
    return buffer.write(`${seconds.toFixed(2)} 0.00\n`, 'latin1');
  },
});
syncBuiltinESMExports();
