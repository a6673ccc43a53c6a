/** Collects facts about a node's Linux host from files alone, because the systemd unit does not let it run a package manager. */

import { readFileSync, statSync } from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';
import type { HostFacts } from '#state-machine/members/node-report.js';

/** Packages that affect a node's security or its timekeeping. */
const RELEVANT_PACKAGES =
  /^(chrony|nodejs|openssl|libssl[\d.]+(t64)?|libc6|systemd|openssh-server|nftables|iptables|ca-certificates)$/;
const DPKG = 'var/lib/dpkg/status';
const databases = [DPKG, 'var/lib/rpm/rpmdb.sqlite', 'var/lib/rpm/Packages', 'lib/apk/db/installed'];

/**
 * @param ownPorts the ports of the node's listeners
 * @param root the root of the file system
 */
export function hostFacts(ownPorts: readonly number[], root = '/'): HostFacts {
  const read = (path: string): string => orUndefined(() => readFileSync(join(root, path), 'utf8')) ?? '';
  const status = read('proc/self/status');
  const ports = listeningPorts(read('proc/net/tcp') + read('proc/net/tcp6'));
  return {
    system: /^PRETTY_NAME="?([^"\n]*)/m.exec(read('etc/os-release'))?.[1] ?? process.platform,
    kernel: release(),
    packages: packagesIn(read(DPKG)),
    updated: databases
      .map((path) => orUndefined(() => Math.max(0, Math.floor(statSync(join(root, path)).mtimeMs / 1000))))
      .find((time) => time !== undefined),
    privileged: /^Uid:\s+\d+\s+0\s/m.test(status),
    confined: /^NoNewPrivs:\s+1$/m.test(status) && /^Seccomp:\s+2$/m.test(status),
    otherPorts: ports.filter((port) => !ownPorts.includes(port)),
  };
}

/** A fact that cannot be read is left out. */
function orUndefined<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

const packagesIn = (database: string): HostFacts['packages'] =>
  database.split('\n\n').flatMap((stanza) => {
    const field = (name: string): string => new RegExp(`^${name}: (.*)$`, 'm').exec(stanza)?.[1] ?? '';
    const name = field('Package');
    return RELEVANT_PACKAGES.test(name) && field('Status').endsWith(' installed')
      ? [{ name, version: field('Version') }]
      : [];
  });

/** 127.0.0.0/8, also within IPv6, and ::1, as a little-endian kernel prints them. */
const LOOPBACK = /^((0{16}F{4}0{4})?[0-9A-F]{6}7F|0{24}01000000)$/;

function listeningPorts(table: string): readonly number[] {
  const ports = [...table.matchAll(/^\s*\d+: ([0-9A-F]+):([0-9A-F]{4}) \S+ 0A /gm)]
    .filter(([, address = '']) => !LOOPBACK.test(address))
    .map(([, , port = '']) => parseInt(port, 16));
  return [...new Set(ports)].sort((a, b) => a - b);
}
