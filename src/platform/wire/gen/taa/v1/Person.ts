// Original file: proto/taa/v1/admin.proto

import type { PersonTlsKey as _taa_v1_PersonTlsKey, PersonTlsKey__Output as _taa_v1_PersonTlsKey__Output } from '../../taa/v1/PersonTlsKey.js';

export interface Person {
  /**
   * Name under which the person signs; never given to anybody else.
   */
  'name'?: (string);
  /**
   * Their role: admin, operator, security-officer, auditor (who can only read), or subscriber (who reads only what is its own).
   */
  'role'?: (string);
  /**
   * DER SubjectPublicKeyInfo of the key with which the person signs and connects.
   */
  'spki'?: (Buffer | Uint8Array | string);
  /**
   * The person is suspended, and can neither order anything nor connect.
   */
  'suspended'?: (boolean);
  /**
   * How many of their keys have been replaced.
   */
  'formerKeys'?: (number);
  /**
   * Only one person signed the suspension where more are asked: the person still votes on orders about people.
   */
  'unconfirmed'?: (boolean);
  /**
   * In the role subscriber: its opaque id. Otherwise empty.
   */
  'subscriber'?: (string);
  /**
   * Separate keys for TLS, of a person who signs with a card; at most two.
   */
  'tlsKeys'?: (_taa_v1_PersonTlsKey)[];
}

export interface Person__Output {
  /**
   * Name under which the person signs; never given to anybody else.
   */
  'name': (string);
  /**
   * Their role: admin, operator, security-officer, auditor (who can only read), or subscriber (who reads only what is its own).
   */
  'role': (string);
  /**
   * DER SubjectPublicKeyInfo of the key with which the person signs and connects.
   */
  'spki': (Buffer);
  /**
   * The person is suspended, and can neither order anything nor connect.
   */
  'suspended': (boolean);
  /**
   * How many of their keys have been replaced.
   */
  'formerKeys': (number);
  /**
   * Only one person signed the suspension where more are asked: the person still votes on orders about people.
   */
  'unconfirmed': (boolean);
  /**
   * In the role subscriber: its opaque id. Otherwise empty.
   */
  'subscriber': (string);
  /**
   * Separate keys for TLS, of a person who signs with a card; at most two.
   */
  'tlsKeys': (_taa_v1_PersonTlsKey__Output)[];
}
