import { sha256 } from '#base/crypto.js';
import { firstVersionWith } from '#evidence/features.js';
import { optional, orderFormat, text } from '#evidence/order-fields.js';
import type { AuditPolicy } from '../model.js';
import { refuse } from '../refusals.js';
import { isTsaUrl, MAX_URL_LENGTH } from '../token-audits/policy.js';
import { auditPolicy, maxTokens } from './fields.js';
import { orderKind } from './kind.js';
import { deviceIdOf, registerDevice } from './register-client.js';

export interface TokenRegistration {
  readonly subscriber: string;
  /** taa://<cluster>/client/<name>. It only names the device, which has no key and opens no session. */
  readonly identity: string;
  readonly url: string;
  readonly policy: Partial<AuditPolicy>;
  readonly maxTokens?: number | undefined;
}

/** Registers a TSA that is audited by the tokens that it issues at a URL. Audits begin once `registerUnits` has said who signs them. */
export const registerTokenClient = orderKind(
  orderFormat<'registerTokenClient', TokenRegistration>('registerTokenClient', {
    subscriber: text({ min: 1, max: 64 }),
    identity: text({ max: 400 }),
    url: text({ max: MAX_URL_LENGTH }),
    policy: auditPolicy,
    maxTokens: optional(maxTokens),
  }),
  {
    since: firstVersionWith.tokenAudits,
    notes: { url: 'without a password', maxTokens: 'optional' },
    roles: ['admin', 'operator'],
    approval: 'routine',
    record: 'registration',
    namesClient: true,
    recordFields: (order, nonce) => ({
      device: deviceIdOf(nonce),
      subscriber: order.subscriber,
      method: 'token',
      policy: order.policy,
      maxTokens: order.maxTokens,
    }),
    apply: (context, order, given) => {
      if (!isTsaUrl(order.url)) return refuse('URL_NOT_ALLOWED');
      const session = sha256(given.nonce).slice(0, 16);
      const tokenAudit = { url: order.url, session, keys: [], maxTokens: order.maxTokens };
      return registerDevice(context, order, { credentials: [], tokenAudit }, given);
    },
  },
);
