/** The one list of everything that ends or fills up. Status, console, criteria, metrics, log lines and notices all read it. */

import { equalBytes, hexOf } from '#base/bytes.js';
import { posixSeconds, type PosixSeconds } from '#base/calendar.js';
import { sha256 } from '#base/crypto.js';
import { leapCoverageEnd } from '#base/time/leap-renewal.js';
import { isFinalList } from '#base/time/leap-table.js';
import { DAY_S } from '#base/time/types.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';
import { currentMembership } from '../members/members.js';
import { unitsToEnter } from '../units.js';
import type { Device } from '../model.js';
import { isTerminated } from '../subscribers/interruptions.js';
import { capUsage } from './caps.js';
import { hasTrustedRoot, rootsInForce, type ExpiryContext } from './commands.js';
import { newExpiry, type Expiry } from './expiry.js';
import { certificatesOf, deviceHolder, peopleAndNodes, type Holder } from './holders.js';
import { ntpKeyExpiry, tlsKeyExpiries } from './key-life.js';

/** What one node knows beyond the replicated state. It fills the gaps before version 8, and under an intermediate CA. */
export interface LocalDates {
  /** The end of the certificate with which this holder last connected. */
  readonly presentedUntil: (name: string) => PosixSeconds | undefined;
  /** The end of the leap-second list that the node uses. */
  readonly leapListUntil: bigint;
}

/** The life that `taactl ca issue` gives by default. */
const USUAL_LIFE = 365 * DAY_S;

export function listExpiries(context: ExpiryContext, local?: LocalDates): readonly Expiry[] {
  const { state } = context;
  // Sorted, because a state restored from a snapshot iterates in a different order.
  const devices = Array.from(state.devices.values(), ({ device }) => device).sort((a, b) =>
    a.identity < b.identity ? -1 : 1,
  );
  const certificates = [
    ...peopleAndNodes(state).flatMap((holder) => tlsExpiries(context, holder, local)),
    ...issuingExpiries(context),
    ...rootExpiries(context),
    ...devices.flatMap((device) => deviceExpiries(context, device, local)),
  ];
  return [
    ...certificates,
    ...tlsKeyExpiries(state, certificates),
    ...devices.flatMap((device) => ntpKeyExpiry(state, device)),
    ...leapExpiry(context, local),
    // A laboratory has one administrator.
    ...(context.genesis.lab ? [] : [approvers(context)]),
    ...Object.entries(capUsage(state)).map(([name, [used, limit]]) =>
      newExpiry('cap', name, { used, limit }),
    ),
  ];
}

function tlsExpiries(context: ExpiryContext, holder: Holder, local?: LocalDates): readonly Expiry[] {
  const { state, genesis } = context;
  const { kind, name, id } = holder;
  if (holder.keys.length === 0 && kind !== 'node') return [];
  const device = kind === 'tsa' ? id : '';
  const recorded = certificatesOf(state, holder).filter((each) => hasTrustedRoot(context, each));
  if (recorded.length > 0)
    return recorded.map(({ key, keySince, leaf, notAfter, inUseUntil: until }) =>
      newExpiry(kind, name, {
        device,
        key,
        keySince,
        leaf,
        until,
        renewedUntil: notAfter > until ? notAfter : 0,
      }),
    );
  const until = local?.presentedUntil(name);
  if (until !== undefined) return [newExpiry(kind, name, { device, source: 'node', until })];
  // A TSA that never connects serves nobody. An administrator who never connects is still relied on.
  const presumed = name.startsWith('admin/')
    ? posixSeconds(genesis.createdAt, genesis.taiMinusUtc) + USUAL_LIFE
    : 0;
  return [newExpiry(kind, name, { device, source: 'none', until: presumed })];
}

export function deviceExpiries(
  context: ExpiryContext,
  device: Device,
  local?: LocalDates,
): readonly Expiry[] {
  const { state } = context;
  const holder = deviceHolder(state, device);
  const isRetired = device.tokenAudit === undefined ? holder.keys.length === 0 : isTerminated(state, device);
  if (isRetired) return [];
  return [...tlsExpiries(context, holder, local), ...unitExpiries(device, holder.name)];
}

/** One for each key, with the certificate that ends last. */
function unitExpiries(device: Device, name: string): readonly Expiry[] {
  if (unitsToEnter(device) !== null) return [newExpiry('unit', name, { device: device.id, source: 'none' })];
  const units = (device.units?.certificates ?? [])
    .filter(({ isIssuer }) => !isIssuer)
    .sort((a, b) => a.notAfter - b.notAfter);
  return withSuccessors(
    units
      .filter((unit) => unit === units.findLast(({ key }) => equalBytes(key, unit.key)))
      .map(({ key, notAfter }) => newExpiry('unit', name, { device: device.id, key, until: notAfter })),
  );
}

const withSuccessors = (peers: readonly Expiry[]): readonly Expiry[] =>
  peers.map((expiry) =>
    peers.some(({ until }) => until > expiry.until) ? { ...expiry, hasSuccessor: true } : expiry,
  );

/** A witness signs nothing, but its certificate is renewed too: no root can be distrusted while a member's rests on it. */
function issuingExpiries({ state, deps }: ExpiryContext): readonly Expiry[] {
  const { members } = currentMembership(state.members);
  return members.map((member) => {
    const { issuingKey, issuingCertificate } = state.members.issuers.get(member.id) ?? member;
    const isFirstKey = equalBytes(issuingKey, member.issuingKey);
    return newExpiry('issuing', `node/${member.id}`, {
      key: sha256(issuingKey),
      until: deps.statements.validity(issuingCertificate).notAfter,
      keySince: isFirstKey ? deps.statements.validity(member.issuingCertificate).notBefore : 0,
    });
  });
}

const rootExpiries = (context: ExpiryContext): readonly Expiry[] =>
  withSuccessors(
    rootsInForce(context)
      .flatMap((der) => readUnitCertificate(der) ?? [])
      .map(({ spki, notBefore, notAfter }) => {
        const key = sha256(spki);
        return newExpiry('root', `root/${hexOf(key).slice(0, 8)}`, {
          key,
          until: notAfter,
          keySince: notBefore,
        });
      }),
  );

/** Announcements that operators have entered for the following months extend the list. */
function leapExpiry({ state }: ExpiryContext, local?: LocalDates): readonly Expiry[] {
  const { table, entries } = state.leap;
  const expires = table?.expires ?? local?.leapListUntil;
  if (expires === undefined || isFinalList(expires)) return [];
  const until = leapCoverageEnd(
    expires,
    entries.map(({ midnight }) => midnight),
    state.minute * 60n,
  );
  const origin = table === null ? ({ source: 'node' } as const) : { leaf: table.leaf };
  return [newExpiry('leapList', 'leap-seconds.list', { until: Number(until), ...origin })];
}

/** Replacing a person takes an administrator and enough approvers. This is the scarcer of the two: how many are needed, and how many exist. */
function approvers({ state }: ExpiryContext): Expiry {
  const { signatures = 1, roles = [] } = state.policy.approvals?.permits ?? {};
  const count = (among: readonly string[]): number =>
    state.people.known.filter(({ role, suspended }) => !suspended && among.includes(role)).length;
  const needed = roles.includes('admin') ? signatures : signatures - 1;
  return needed > 0 && count(roles) - needed < count(['admin']) - 1
    ? newExpiry('approvers', roles.join(', '), { used: needed, limit: count(roles) })
    : newExpiry('approvers', 'admin', { used: 1, limit: count(['admin']) });
}
