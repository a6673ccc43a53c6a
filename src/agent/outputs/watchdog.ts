/**
 * Tells systemd that the agent is ready, and then that the agent is alive (sd_notify). If the whole process hangs, no thread can stop the
 * TSA. systemd then kills the process, and runs `taa-agent close`.
 */

import { spawn } from 'node:child_process';
import type { Log } from '../log.js';

/**
 * Sends each line of its input as a datagram to systemd's Unix socket, which Node cannot do without native code. Running systemd-notify
 * twice a second would cost more processor time than all the rest of an idle agent. Every Debian system has this much Perl.
 */
const RELAY = String.raw`
  use Socket;
  my $address = pack('S', AF_UNIX) . ($ENV{NOTIFY_SOCKET} =~ s/^\@/\0/r);
  socket(my $socket, AF_UNIX, SOCK_DGRAM, 0) or die "socket: $!\n";
  send($socket, $_, 0, $address) while <STDIN>;`;

export interface Watchdog {
  ping(): void;
  close(): void;
}

/** Null unless systemd expects notifications. */
export function startWatchdog(log: Log): Watchdog | null {
  if (process.env['NOTIFY_SOCKET'] === undefined) return null;
  const relay = spawn('perl', ['-e', RELAY], { stdio: ['pipe', 'ignore', 2] });
  const failed = ({ message }: Error): void =>
    log({ severity: 'alarm', code: 'WATCHDOG_FAILED', message: `perl cannot notify systemd: ${message}` });
  relay.on('error', failed);
  relay.stdin?.on('error', failed).write('READY=1\n');
  return {
    ping: () => {
      if (relay.stdin?.writable === true) relay.stdin.write('WATCHDOG=1\n');
    },
    close: () => relay.stdin?.end(),
  };
}
