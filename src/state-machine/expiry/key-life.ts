/**
 * When TLS and NTP keys reach the lifetime that the policy gives them. Such a key goes on working: its age is a reason to replace it, but
 * not to lock out the people who would have to do that.
 */

import { posixSeconds, type PosixSeconds } from '#base/calendar.js';
import { NS_PER_S } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import type { ApplyContext } from '../apply-context.js';
import { memberInForce } from '../members/members.js';
import type { Device } from '../model.js';
import type { State } from '../state.js';
import { isTerminated } from '../subscribers/interruptions.js';
import { isTlsCertificate, newExpiry, type Expiry } from './expiry.js';
import { deviceHolder } from './holders.js';
import { updateHolder, type NtpKeyAge } from './state.js';
import { policyValue } from '../policy.js';

const endOfLife = ({ policy }: State, keySince: PosixSeconds): PosixSeconds =>
  keySince + Number(policyValue(policy, 'keyLife') / NS_PER_S);

/** One for each TLS certificate among the entries. Only the log shows how old a key is. */
export const tlsKeyExpiries = (state: State, entries: readonly Expiry[]): readonly Expiry[] =>
  entries
    .filter((entry) => isTlsCertificate(entry) && entry.source !== 'none')
    .map(({ name, source, device, key, keySince, leaf }) =>
      source === 'log'
        ? newExpiry('tlsKey', name, { device, key, keySince, leaf, until: endOfLife(state, keySince) })
        : newExpiry('tlsKey', name, { device, source: 'none' }),
    );

const ntpKeysOf = (state: State, device: string): readonly NtpKeyAge[] =>
  state.certificates.get(device)?.ntpKeys?.filter(({ node }) => memberInForce(state, node) !== undefined) ??
  [];

/** The devices in service to which this node has given a key. */
export function ntpClientsOf(state: State, node: string): readonly string[] {
  const clients: string[] = [];
  for (const [id, { ntpKeys }] of state.certificates) {
    const device = ntpKeys?.some((key) => key.node === node) ? state.devices.get(id)?.device : undefined;
    if (device !== undefined && !isTerminated(state, device)) clients.push(id);
  }
  return clients;
}

/** The device's oldest key stands for all, because one command replaces them at every node. */
export function ntpKeyExpiry(state: State, device: Device): readonly Expiry[] {
  const [oldest] = ntpKeysOf(state, device.id).toSorted((a, b) => a.keySince - b.keySince);
  if (oldest === undefined || isTerminated(state, device)) return [];
  const { keySince, leaf } = oldest;
  const { name } = deviceHolder(state, device);
  return [
    newExpiry('ntpKey', name, { device: device.id, keySince, leaf, until: endOfLife(state, keySince) }),
  ];
}

/**
 * Notes that the proposing node has made, shown or used its key for the device. A key whose making the state has missed, because that was
 * before version 9, is taken to be as old as the cluster.
 */
export function noteNtpKey(context: ApplyContext, device: string, leaf: number, isFresh: boolean): void {
  const { state, genesis, node, time } = context;
  if (!hasFeature(state.version, 'keyLife') || !state.devices.has(device)) return;
  const known = ntpKeysOf(state, device);
  if (!isFresh && known.some((key) => key.node === node)) return;
  const made = isFresh && time > genesis.createdAt ? time : genesis.createdAt;
  const keySince = posixSeconds(made, (state.leap.table ?? genesis).taiMinusUtc);
  updateHolder(state.certificates, device, {
    ntpKeys: [...known.filter((key) => key.node !== node), { node, keySince, leaf }],
  });
}
