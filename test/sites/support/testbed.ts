/**
 * Sets up the test machines and the router between them. No namespace has a link to the host, so no packet can leave. With TAA_SITES_KEEP=1, a test
 * uses the machines that are running, and leaves them running.
 */

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { discardCurrentPackages, rootFileSystem } from './artifacts.js';
import { Machine, STATE, TRANSCRIPT, USER } from './machine.js';
import { NICT_ADDRESSES, readRequests, type JudgedRequest } from './nict.js';
import { attempt, bash, run } from './shell.js';

export const tokyo = new Machine('tokyo', '192.0.2');
export const osaka = new Machine('osaka', '198.51.100');
export const fukuoka = new Machine('fukuoka', '203.0.113');
export const sites = [tokyo, osaka, fukuoka] as const;
/** The first administrator works here, and runs Ansible. */
export const office = new Machine('office', '10.0.1');
/** The machines of the administrators, by their names in the guides. */
export const administrators = {
  yamada: office,
  suzuki: new Machine('suzuki', '10.0.2'),
  tanaka: new Machine('tanaka', '10.0.3'),
} as const;
export const tsa = new Machine('tsa', '10.0.4');
/** The machine of the person who keeps the key of the spare administrator. */
export const keeper = new Machine('keeper', '10.0.5');
/** The machines of the two root CAs have no network. */
export const authority = new Machine('authority', '');
export const secondAuthority = new Machine('authority2', '');

const connected = [...sites, ...Object.values(administrators), keeper, tsa];
export const machines = [...connected, authority, secondAuthority];

const ROUTER = 'taa-router';
export const REFERENCE = '10.0.0.123';
const referencePid = join(STATE, 'reference.pid');
const nictRequestFile = join(STATE, 'nict-requests.txt');
const isKept = process.env['TAA_SITES_KEEP'] === '1';

export const nictRequests = (): readonly JudgedRequest[] => readRequests(nictRequestFile);

export const onRouter = (script: string): Promise<string> =>
  run(['ip', 'netns', 'exec', ROUTER, ...bash(script)]);

/** Replaces what the router does to the packets that it forwards. Without rules, every link is healthy. */
export async function setFaults(...rules: readonly string[]): Promise<void> {
  const table = `table ip faults\ndelete table ip faults
    table ip faults { chain forward { type filter hook forward priority 0;\n${rules.join('\n')}\n}\n}\n`;
  // npm puts another program named nft first in the path.
  await run(['ip', 'netns', 'exec', ROUTER, '/usr/sbin/nft', table]);
}

async function connect({ name, namespace, network, address }: Machine): Promise<void> {
  // Without offloading, the router sees packets of the size that a real line carries.
  await onRouter(`
    ip link add name ${name} gso_max_segs 1 type veth peer name eth0 gso_max_segs 1 netns ${namespace}
    ip address add ${network}.254/24 dev ${name}
    ip link set dev ${name} up
    ip -n ${namespace} address add ${address}/24 dev eth0
    ip -n ${namespace} link set eth0 up
    ip -n ${namespace} route add default via ${network}.254`);
}

async function createNetwork(): Promise<void> {
  for (const namespace of [ROUTER, ...machines.map((machine) => machine.namespace)])
    await run(bash('ip netns add $1 && ip -n $1 link set lo up', namespace));
  for (const machine of connected) await connect(machine);
  await onRouter(`
    echo 1 >/proc/sys/net/ipv4/ip_forward
    for address in ${REFERENCE} ${NICT_ADDRESSES.ipv4.join(' ')}; do ip address add $address/32 dev lo; done
    setsid nice -n -15 '${process.execPath}' '${join(import.meta.dirname, 'reference-main.js')}' ${REFERENCE} '${nictRequestFile}' \\
      </dev/null >/dev/null 2>&1 &
    echo $! >'${referencePid}'`);
}

/** Boots a machine as its hosting company delivers it: Debian, with an account that has sudo, and that the office reaches by SSH. */
export async function deliver(machine: Machine): Promise<void> {
  await machine.boot(await rootFileSystem());
  const account = `useradd --create-home --shell /bin/bash ${USER}
    chmod 0700 ~${USER} # as from Debian 13 on
    echo '${USER} ALL=(ALL:ALL) NOPASSWD: ALL' >/etc/sudoers.d/${USER}
    echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/50-nobody-types
    printf '%s ntp.nict.jp\\n' ${Object.values(NICT_ADDRESSES).flat().join(' ')} >>/etc/hosts`;
  await machine.run(account, 'root');
  if (machine === office) {
    await office.run(`ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519`);
    await office.write('.ssh/config', 'StrictHostKeyChecking accept-new\n');
  } else if (sites.includes(machine))
    await machine.write('.ssh/authorized_keys', await office.run('cat .ssh/id_ed25519.pub'));
}

async function destroy(): Promise<void> {
  await Promise.all(machines.map((machine) => machine.destroy()));
  if (existsSync(referencePid)) {
    const pid = readFileSync(referencePid, 'utf8').trim();
    await attempt(bash('grep -q reference-main /proc/$1/cmdline && kill $1', pid));
  }
  for (const namespace of [ROUTER, ...machines.map((machine) => machine.namespace)])
    await attempt(['ip', 'netns', 'delete', namespace]);
  rmSync(STATE, { recursive: true, force: true });
}

export async function startTestbed(): Promise<void> {
  if (process.getuid?.() !== 0)
    throw new Error('the test makes containers and network namespaces; run it as root');
  if (isKept && office.isRunning) return setFaults();
  await destroy();
  if (!isKept) discardCurrentPackages();
  mkdirSync(STATE, { recursive: true });
  writeFileSync(TRANSCRIPT, '', { flag: 'a' });
  await createNetwork();
  await deliver(office);
  await Promise.all(machines.filter((machine) => machine !== office).map(deliver));
}

export const endTestbed = (): Promise<void> => (isKept ? Promise.resolve() : destroy());
