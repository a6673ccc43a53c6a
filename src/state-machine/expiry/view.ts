/** What a node may ask the state machine about certificates and their ends. */

import { equalBytes } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import { sha256 } from '#base/crypto.js';
import type { Identity } from '#evidence/identity.js';
import { viewOf } from '../members/members.js';
import { isKeyRetired } from '../members/retired-keys.js';
import {
  checkCertificate,
  hasTrustedRoot,
  type ExpiryContext,
  type TlsCertificateReport,
} from './commands.js';
import type { Expiry } from './expiry.js';
import { certificatesOf, deviceHolder, holderOf, peopleAndNodes } from './holders.js';
import { ntpClientsOf } from './key-life.js';
import { listExpiries, type LocalDates } from './list.js';
import type { TlsCertificate } from './state.js';

export class ExpiryView {
  readonly #context: ExpiryContext;

  constructor(context: ExpiryContext) {
    this.#context = context;
  }

  list(local?: LocalDates): readonly Expiry[] {
    return listExpiries(this.#context, local);
  }

  ntpClientsOf(node: string): readonly string[] {
    return ntpClientsOf(this.#context.state, node);
  }

  check(report: TlsCertificateReport, node: string): ReturnType<typeof checkCertificate> {
    return checkCertificate(this.#context, report, node);
  }

  /** The certificate that this holder should present with this key. */
  newest(identity: Identity, spki: Uint8Array): TlsCertificate | undefined {
    const { state } = this.#context;
    const holder = holderOf(state, identity);
    const key = sha256(spki);
    const found = holder && certificatesOf(state, holder).find((each) => equalBytes(each.key, key));
    return found !== undefined && hasTrustedRoot(this.#context, found) ? found : undefined;
  }

  /** What the root has to renew: TLS certificates by the hashes of their detached bodies, and issuing certificates in DER. */
  endingBefore(time: PosixSeconds): Readonly<Record<'bodies' | 'issuing', readonly Uint8Array[]>> {
    const { state, deps } = this.#context;
    const devices = Array.from(state.devices.values(), ({ device }) => deviceHolder(state, device));
    return {
      bodies: [...peopleAndNodes(state), ...devices]
        .flatMap((holder) => certificatesOf(state, holder))
        .filter((each) => each.notAfter < time || !hasTrustedRoot(this.#context, each))
        .map(({ body }) => body),
      issuing: viewOf(state.members)
        .current.members.filter(({ issuingKey }) => !isKeyRetired(state, issuingKey))
        .map(({ issuingCertificate }) => issuingCertificate)
        .filter((der) => deps.statements.validity(der).notAfter < time),
    };
  }
}
