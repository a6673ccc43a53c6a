// Original file: proto/taa/v1/admin.proto


export interface ClientKey {
  /**
   * DER SubjectPublicKeyInfo of the key with which the device connects and signs readings.
   */
  'spki'?: (Buffer | Uint8Array | string);
  /**
   * The key is suspended: the device can neither connect nor sign with it.
   */
  'suspended'?: (boolean);
  /**
   * Somebody else may have the key: it stays suspended for ever.
   */
  'compromised'?: (boolean);
}

export interface ClientKey__Output {
  /**
   * DER SubjectPublicKeyInfo of the key with which the device connects and signs readings.
   */
  'spki': (Buffer);
  /**
   * The key is suspended: the device can neither connect nor sign with it.
   */
  'suspended': (boolean);
  /**
   * Somebody else may have the key: it stays suspended for ever.
   */
  'compromised': (boolean);
}
