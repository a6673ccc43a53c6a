// Original file: proto/taa/v1/time.proto


/**
 * Verify the proof and remember it. From then on, accept no node and no new certificate under this root.
 */
export interface RootDistrusted {
  /**
   * The record of the order under a published checkpoint (docs/reference/formats.md, Distrusted roots).
   */
  'proof'?: (Buffer | Uint8Array | string);
}

/**
 * Verify the proof and remember it. From then on, accept no node and no new certificate under this root.
 */
export interface RootDistrusted__Output {
  /**
   * The record of the order under a published checkpoint (docs/reference/formats.md, Distrusted roots).
   */
  'proof': (Buffer);
}
