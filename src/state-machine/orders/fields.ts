/** Fields that only orders of this folder have. See src/evidence/order-fields.ts. */

import { taiNs, type TaiNs } from '#base/time/types.js';
import { bytes, text, type Field } from '#evidence/order-fields.js';
import type { AuditPolicy } from '../model.js';
import { readAuditOverrides } from '../policy.js';
import { serviceScopes, type ServiceScope } from '../subscribers/interruption-state.js';
import { policyKeys } from '../policy-keys.js';

export const device = text({ min: 1, max: 64 });
export const node = text({ min: 1, max: 64 });
/** SHA-256(salt ‖ body) of a detached body. */
export const details = bytes({ length: 32 });

export const auditPolicy: Field<Partial<AuditPolicy>> = {
  read: (reader, key) => reader.map(key, readAuditOverrides),
  write: (policy) => policy,
};

export const instant: Field<TaiNs> = {
  read: (reader, key) => taiNs(reader.int64(key)),
  write: (value) => value,
};

export const serviceScope: Field<ServiceScope> = {
  read: (reader, key) =>
    reader.map(key, (scope) => ({
      of: scope.oneOf('of', serviceScopes),
      name: scope.text('name', { max: 64 }),
    })),
  write: (scope) => ({ ...scope }),
};

export const maxTokens: Field<number> = {
  read: (reader, key) =>
    policyKeys.tokenAudit.keys.maxTokens.type.field.parse(reader.value(key), key, Infinity),
  write: (count) => count,
};
