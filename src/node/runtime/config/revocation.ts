/** The section `revocation` of the configuration: how this node reads the CRLs of the registered time-stamping units. */

import type { Section } from '#platform/program/config-section.js';

export interface RevocationConfig {
  readonly check: boolean;
  /** A file with the certificates of CAs that publish none. */
  readonly issuers: string | null;
  readonly privateAddresses: boolean;
}

export function readRevocationConfig(section: Section | null): RevocationConfig {
  section?.allow(['check', 'issuers', 'privateAddresses']);
  return {
    check: section?.boolean('check', true) ?? true,
    issuers: section?.has('issuers') === true ? section.path('issuers') : null,
    privateAddresses: section?.boolean('privateAddresses', false) ?? false,
  };
}
