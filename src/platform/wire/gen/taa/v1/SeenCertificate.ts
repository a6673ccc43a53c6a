// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface SeenCertificate {
  /**
   * taa://<cluster>/<role>/<name>
   */
  'identity'?: (string);
  /**
   * The certificate of its last call, in DER, without the chain.
   */
  'certificate'?: (Buffer | Uint8Array | string);
  /**
   * When that call came, by the clock of the node's host. Unit: ms since 1970-01-01T00:00:00Z, without leap seconds.
   */
  'seenPosixMs'?: (number | string | Long);
}

export interface SeenCertificate__Output {
  /**
   * taa://<cluster>/<role>/<name>
   */
  'identity': (string);
  /**
   * The certificate of its last call, in DER, without the chain.
   */
  'certificate': (Buffer);
  /**
   * When that call came, by the clock of the node's host. Unit: ms since 1970-01-01T00:00:00Z, without leap seconds.
   */
  'seenPosixMs': (string);
}
