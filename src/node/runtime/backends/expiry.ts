/**
 * A node's part in the renewal of X.509 certificates. The node records the certificates of its callers, accepts uploaded renewals, hands
 * each holder the newest certificate, and fetches its own.
 */

import { join } from 'node:path';
import { MAX_TLS_CERTIFICATE, type TlsCertificateReport } from '#state-machine/expiry/commands.js';
import type { Expiry } from '#state-machine/expiry/expiry.js';
import { equalBytes } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import { parseCertificate } from '#base/x509.js';
import { dateFault, RENEWED_CERTIFICATE, renews, storeRenewal } from '#platform/files/renewed-certificate.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import type { NodeCore } from '../../core/node.js';
import { decodeOrderStatement } from '#state-machine/orders/index.js';
import { orNull } from '#base/cbor-reader.js';
import type { CommandResult } from '../../core/proposing/proposals.js';
import type { Caller, ExpiryBackend, LogBackend } from '#rpc/backend.js';
import type { LeapTable } from '#base/time/leap-table.js';
import { firstVersionWith, hasFeature } from '#evidence/features.js';
import { parseIdentity } from '#evidence/identity.js';
import { peerOf } from '#evidence/peer.js';
import { commandRefused, RpcError } from '#platform/wire/rpc-error.js';
import type { CredentialsRenewal } from '../keys/credentials-renewal.js';
import { operatorMessage } from '#platform/program/failure.js';

const REFRESH_MS = 30_000;
/** While a crowd of TSAs is admitted, so many refreshes in a row leave their certificates for later: five minutes. */
const MAX_DEFERRALS = 10;
/** More than all devices and people that can be registered. */
const MAX_CALLERS = 16_384;

export interface NodeExpiryOptions {
  readonly core: NodeCore;
  readonly dataDirectory: string;
  readonly credentials: Pick<CredentialsRenewal, 'tls' | 'reload'>;
  readonly body: LogBackend['body'];
  readonly leapList: () => LeapTable;
  readonly logger: Logger;
}

export class NodeExpiryBackend implements ExpiryBackend {
  readonly #options: NodeExpiryOptions;
  readonly #timer = setInterval(() => void this.refresh(), REFRESH_MS);
  /** The certificate with which each identity last connected. */
  readonly #presented = new Map<string, { readonly der: Uint8Array; readonly notAfter: PosixSeconds }>();
  /** Those that the log may lack, by identity. */
  readonly #unrecorded = new Map<string, Uint8Array>();
  #refreshing: Promise<void> | null = null;
  readonly #alarm: CheckAlarm;
  #deferrals = 0;
  #isClosed = false;

  constructor(options: NodeExpiryOptions) {
    this.#options = options;
    this.#alarm = new CheckAlarm('CERTIFICATE_NOT_RENEWED', options.logger, 'warning');
    // The first list hashes every key. That is done now, before the node has peers that wait for it.
    this.list();
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
  }

  presented(identity: string, der: Uint8Array): void {
    const known = this.#presented.get(identity);
    // A connection passes the same object with each call.
    if (known === undefined ? this.#presented.size >= MAX_CALLERS : known.der === der) return;
    const isSame = known !== undefined && equalBytes(known.der, der);
    this.#presented.set(identity, { der, notAfter: (isSame ? known : parseCertificate(der)).notAfter });
    // Each node reports its own certificate.
    if (der.length <= MAX_TLS_CERTIFICATE && !identity.includes('/node/'))
      this.#unrecorded.set(identity, der);
  }

  list(): readonly Expiry[] {
    const { core, leapList } = this.#options;
    const { genesis, node } = core.options;
    return core.stateMachine.expiry().list({
      leapListUntil: leapList().expiresPosix,
      presentedUntil: (name) =>
        name === `node/${node}`
          ? parseCertificate(this.#ownCertificate).notAfter
          : this.#presented.get(`taa://${genesis.clusterId}/${name}`)?.notAfter,
    });
  }

  refresh(): Promise<void> {
    this.#refreshing ??= this.#attempt('recording', this.#refresh()).finally(() => (this.#refreshing = null));
    return this.#refreshing;
  }

  async endingBefore(time: PosixSeconds): Promise<Uint8Array[]> {
    const { core, body } = this.#options;
    const { bodies, issuing } = core.stateMachine.expiry().endingBefore(time);
    const certificates = [...issuing];
    for (const hash of bodies) certificates.push((await body(hash)).bytes);
    return certificates;
  }

  async upload(certificate: Uint8Array): Promise<string> {
    if (!hasFeature(this.#options.core.stateMachine.stateMachineVersion(), 'certificateRenewal'))
      return `the cluster keeps certificates from state machine version ${firstVersionWith.certificateRenewal} on`;
    return dateFault(certificate) ?? this.#record({ certificate, presented: false });
  }

  async newest({ identity, spki }: Pick<Caller, 'identity' | 'spki'>): Promise<Uint8Array> {
    const { core, body } = this.#options;
    const newest = core.stateMachine.expiry().newest(parseIdentity(identity), spki);
    return newest === undefined ? new Uint8Array(0) : (await body(newest.body)).bytes;
  }

  get #ownCertificate(): Uint8Array {
    return this.#options.credentials.tls.chain[0] as Uint8Array;
  }

  async #refresh(): Promise<void> {
    const { core } = this.#options;
    if (!hasFeature(core.stateMachine.stateMachineVersion(), 'certificateRenewal')) return;
    // This needs no leader: a restored node may have to renew its certificate before any peer accepts it.
    await this.#attempt('fetching', this.#fetchOwn());
    const obstacles = ['NO_QUORUM', 'CATCHING_UP', 'SHUTTING_DOWN', 'LOG_SUSPECT'];
    if (core.impairments().some((reason) => obstacles.includes(reason))) return;
    await this.#record({ certificate: this.#ownCertificate, presented: true });
    for (const [identity, certificate] of this.#unrecorded) {
      // Each costs an entry, and every node a verification, for which a TSA in the queue would have to wait.
      if (core.isCrowded && this.#deferrals < MAX_DEFERRALS) {
        this.#deferrals += 1;
        return;
      }
      await this.#record({ certificate, presented: true });
      if (this.#unrecorded.get(identity) === certificate) this.#unrecorded.delete(identity);
      // After a start, thousands are found to be on record already. Heartbeats must pass meanwhile.
      await new Promise(setImmediate);
    }
    this.#deferrals = 0;
  }

  async #fetchOwn(): Promise<void> {
    const { credentials, dataDirectory } = this.#options;
    const { uri, certificate } = peerOf(this.#ownCertificate, 'server');
    const newest = await this.newest({ identity: uri, spki: certificate.spki });
    if (this.#isClosed || !renews(newest, credentials.tls.chain, credentials.tls.trustAnchors)) return;
    await storeRenewal(join(dataDirectory, RENEWED_CERTIFICATE), newest);
    await credentials.reload();
  }

  /** @returns why the certificate is refused; empty if it is on record */
  async #record(report: TlsCertificateReport): Promise<string> {
    const { stateMachine, nodeCommands, options } = this.#options.core;
    const change = stateMachine.expiry().check(report, options.node);
    if (change === null) return '';
    if (!change.ok) return change.detail;
    if (this.#isClosed) throw new RpcError('SHUTTING_DOWN');
    const result = await new Promise<CommandResult>((done) => nodeCommands.tlsCertificate(report, done));
    if (result.status === 'accepted') return '';
    if (result.status === 'refused') return result.detail;
    throw new RpcError(result.status === 'overloaded' ? 'OVERLOADED' : 'NO_QUORUM');
  }

  /** Never rejects. A failure stands until the same step succeeds. */
  async #attempt(step: string, work: Promise<void>): Promise<void> {
    try {
      await work;
      this.#alarm.update(null, step);
    } catch (error) {
      const message = `certificates cannot be fetched or put on record: ${operatorMessage(error)}. The node keeps trying`;
      if (!this.#isClosed && !RpcError.from(error).retryable) this.#alarm.update(message, step);
    }
  }
}

/**
 * Called before an order is proposed. Apply cannot judge the dates, because a false reference may have moved cluster time years ahead.
 * @throws RpcError if the order would give a node an issuing certificate under which it cannot sign today
 */
export function requireUnexpiredIssuer(statement: Uint8Array): void {
  const order = orNull(() => decodeOrderStatement(statement).order);
  const fault = order?.command === 'renewIssuer' ? dateFault(order.certificate) : null;
  if (fault !== null)
    throw commandRefused('MEMBER_NOT_ALLOWED', `the issuing certificate cannot be used, because ${fault}`);
}
