/**
 * Encodes and decodes the project's own binary formats, such as records, orders and the genesis, whose bytes
 * are hashed or signed. The encoding is deterministic CBOR (RFC 8949 §4.2.1), limited to integers, byte
 * strings, text, arrays, maps with text keys, booleans and null. Floats, tags and indefinite lengths are
 * refused.
 *
 * Invariant: `decode` accepts exactly the byte strings that `encode` makes. For example, CBOR allows the
 * number 1 to be written as `01` or as `18 01`, and `decode` refuses the longer form. A value therefore has
 * one encoding and an encoding one value, so that a signature over the bytes is a signature over the meaning.
 */

export { decode } from './cbor/decode.js';
export { encode, encodeOnce } from './cbor/encode.js';
export {
  CborError,
  DEFAULT_CBOR_LIMITS,
  compareKeys,
  type CborErrorCode,
  type CborInput,
  type CborLimits,
  type CborMap,
  type CborObject,
  type CborValue,
  type EncodedCbor,
} from './cbor/value.js';
