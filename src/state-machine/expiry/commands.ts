/**
 * The node command that puts a certificate on record. It needs no order, because it permits nothing: the root has signed the certificate,
 * and people have registered the key. Every node checks both.
 *
 * Dates are not compared with cluster time. A false reference may have moved that years ahead, and nothing could be renewed any more.
 */

import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import type { Certificate } from '#base/x509.js';
import { isIssuedLater } from '#evidence/certificate-expiry.js';
import { peerOf, PeerRefusedError, type Peer } from '#evidence/peer.js';
import { isIssuedUnder, trustedRoots } from '#evidence/roots.js';
import type { ApplyContext } from '../apply-context.js';
import { memberInForce } from '../members/members.js';
import { isKeyRetired } from '../members/retired-keys.js';
import { accept, refuse, type CommandOutcome, type CommandRefusal } from '../refusals.js';
import { certificatesOf, hasKey, holderOf, type Holder } from './holders.js';
import { updateHolder, type TlsCertificate } from './state.js';

export const MAX_TLS_CERTIFICATE = 8_192;

export interface TlsCertificateReport {
  readonly certificate: Uint8Array;
  /** True if its holder has connected with it; false if somebody has uploaded it. */
  readonly presented: boolean;
}

export type ExpiryContext = Pick<ApplyContext, 'state' | 'genesis' | 'deps'>;

export const rootsInForce = ({ genesis, state }: ExpiryContext): readonly Uint8Array[] =>
  state.distrustedRoots.length === 0
    ? genesis.trustAnchors
    : trustedRoots(
        genesis.trustAnchors,
        state.distrustedRoots.map(({ key }) => key),
      );

export const hasTrustedRoot = (context: ExpiryContext, { root }: TlsCertificate): boolean =>
  rootsInForce(context).some((der) => der === context.genesis.trustAnchors[root]);

export interface CertificateChange {
  readonly ok: true;
  readonly holder: Holder;
  /** Without a `body` if the reported certificate becomes the newest. */
  readonly next: Omit<TlsCertificate, 'leaf' | 'body'> & { readonly body?: Uint8Array };
}

const refused = (detail: string): CommandRefusal => refuse('CERTIFICATE_NOT_ALLOWED', detail);

/**
 * What a report would change; null if it says nothing new.
 * @param node the node that reports
 */
export function checkCertificate(
  context: ExpiryContext,
  { certificate: der, presented }: TlsCertificateReport,
  node: string,
): CertificateChange | CommandRefusal | null {
  const { state, genesis, deps } = context;
  const peer = readPeer(der);
  if (typeof peer === 'string') return refused(peer);
  const { identity, uri, certificate } = peer;
  const holder = holderOf(state, identity);
  if (holder === undefined) return refused(`${uri} is not registered`);
  const key = sha256(certificate.spki);
  const isOwn = presented && holder.id === `node/${node}`;
  const mayChangeKey =
    isOwn && memberInForce(state, node)?.tlsKey === null && !isKeyRetired(state, certificate.spki);
  if (!hasKey(holder, key) && !mayChangeKey)
    return refused(`this key of ${holder.name} is suspended, stolen, replaced or not registered`);
  const known = certificatesOf(state, holder).find((each) => equalBytes(each.key, key));
  const newest = known !== undefined && hasTrustedRoot(context, known) ? known : undefined;
  const { notBefore, notAfter } = certificate;
  const isNewest = newest === undefined || isIssuedLater(certificate, newest);
  if (!isNewest && !(presented && changesUse(certificate, newest))) return null;
  if (!presented && newest !== undefined && notAfter < newest.notAfter)
    return refused(`it ends before the certificate that ${holder.name} already has`);
  // The signature is checked last, because nodes ask this about every caller after a start.
  const issuer = rootsInForce(context).find((root) => isIssuedUnder([der], [root], notAfter, deps.verifier));
  if (issuer === undefined) return refused('no trusted root of the genesis has issued it for its whole life');
  const inUseUntil = presented || known === undefined ? notAfter : Math.min(notAfter, known.inUseUntil);
  const keySince = Math.min(notBefore, known?.keySince ?? notBefore);
  const dates = isNewest ? { key, root: genesis.trustAnchors.indexOf(issuer), notBefore, notAfter } : newest;
  return {
    ok: true,
    holder,
    next: { ...dates, inUseUntil, keySince, wasPresented: presented || known?.wasPresented === true },
  };
}

const changesUse = ({ notAfter }: Certificate, newest: TlsCertificate): boolean =>
  (!newest.wasPresented || newest.inUseUntil < notAfter) && notAfter <= newest.notAfter;

function readPeer(der: Uint8Array): Peer | string {
  try {
    return peerOf(der, 'client');
  } catch (error) {
    if (error instanceof PeerRefusedError) return error.message;
    throw error;
  }
}

export function applyTlsCertificate(context: ApplyContext, report: TlsCertificateReport): CommandOutcome {
  const change = checkCertificate(context, report, context.node);
  if (change === null) return accept(null);
  if (!change.ok) return change;
  const { holder, next } = change;
  const body = context.detached(report.certificate);
  const leaf = context.record('tlsCertificate', {
    holder: holder.id,
    details: body.hash,
    presented: report.presented,
  });
  context.bodies.push(body);
  const others = holder.kind === 'tsa' ? certificatesOf(context.state, holder) : [];
  updateHolder(context.state.certificates, holder.id, {
    tls: [...others.filter(({ key }) => !equalBytes(key, next.key)), { body: body.hash, ...next, leaf }],
  });
  return accept(leaf);
}
