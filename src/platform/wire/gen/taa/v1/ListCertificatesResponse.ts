// Original file: proto/taa/v1/admin.proto

import type { SeenCertificate as _taa_v1_SeenCertificate, SeenCertificate__Output as _taa_v1_SeenCertificate__Output } from '../../taa/v1/SeenCertificate.js';

export interface ListCertificatesResponse {
  /**
   * The chain that the called node presents, in DER, its own certificate first.
   */
  'own'?: (Buffer | Uint8Array | string)[];
  /**
   * One for each caller that it has admitted; at most 8,192.
   */
  'seen'?: (_taa_v1_SeenCertificate)[];
}

export interface ListCertificatesResponse__Output {
  /**
   * The chain that the called node presents, in DER, its own certificate first.
   */
  'own': (Buffer)[];
  /**
   * One for each caller that it has admitted; at most 8,192.
   */
  'seen': (_taa_v1_SeenCertificate__Output)[];
}
