// Original file: proto/taa/v1/audit.proto

import type { Long } from '@grpc/proto-loader';

export interface GetCheckpointResponse {
  /**
   * The checkpoint: a C2SP signed note (docs/reference/formats.md, Checkpoints).
   */
  'note'?: (Buffer | Uint8Array | string);
  /**
   * Its tree size. Unit: leaves.
   */
  'size'?: (number | string | Long);
  /**
   * All changes of the members from the genesis until this checkpoint (docs/reference/formats.md, Members); empty if there were none.
   */
  'members'?: (Buffer | Uint8Array | string);
}

export interface GetCheckpointResponse__Output {
  /**
   * The checkpoint: a C2SP signed note (docs/reference/formats.md, Checkpoints).
   */
  'note': (Buffer);
  /**
   * Its tree size. Unit: leaves.
   */
  'size': (string);
  /**
   * All changes of the members from the genesis until this checkpoint (docs/reference/formats.md, Members); empty if there were none.
   */
  'members': (Buffer);
}
