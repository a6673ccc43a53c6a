import { bytesOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { firstVersionWith, hasFeature } from '#evidence/features.js';
import { orderFormat } from '#evidence/order-fields.js';
import { changeDevice } from '../audits/sessions.js';
import type { TokenDevice } from '../model.js';
import { accept, refuse } from '../refusals.js';
import { isTsaUrl } from '../token-audits/policy.js';
import { details, device } from './fields.js';
import { orderKind } from './kind.js';

/** Replaces the URL at which a TSA is audited by token. The URL names the TSA, so it is a detached body. */
export const setTokenUrl = orderKind(orderFormat('setTokenUrl', { device, details }), {
  since: firstVersionWith.tokenAudits,
  notes: { details: 'the URL, in ASCII' },
  roles: ['admin', 'operator'],
  // Another URL may lead to another clock with the same keys, which would then vouch for this device.
  approval: 'permits',
  record: 'tokenUrl',
  recordFields: (order) => ({ device: order.device, details: order.details }),
  details: (order) => order.details,
  apply: (context, order, { body, nonce, record }) => {
    const entry = context.state.devices.get(order.device);
    if (entry === undefined) return refuse('DEVICE_UNKNOWN');
    const { tokenAudit } = entry.device;
    if (tokenAudit === undefined) return refuse('WRONG_AUDIT_METHOD');
    const url = new TextDecoder('utf-8', { ignoreBOM: true }).decode(body);
    if (!isTsaUrl(url)) return refuse('URL_NOT_ALLOWED');
    const leaf = record();
    const session = hasFeature(context.state.version, 'lastingDoubts')
      ? sessionAt(url, tokenAudit, entry.device.identity)
      : sha256(nonce).slice(0, 16);
    changeDevice(context, entry, { tokenAudit: { ...tokenAudit, url, session } });
    return accept(leaf);
  },
});

/**
 * Records name a URL only by its session. Exchanging the hash of the present URL for that of the next, by exclusive or, gives a URL the same
 * session whenever the device returns to it, so a pass there ends the doubt about its clock.
 */
function sessionAt(url: string, present: TokenDevice, identity: string): Uint8Array {
  const hashOf = (one: string): Uint8Array => sha256(bytesOf(`${identity} ${one}`));
  const [from, to] = [hashOf(present.url), hashOf(url)];
  return present.session.map((byte, i) => byte ^ (from[i] ?? 0) ^ (to[i] ?? 0));
}
