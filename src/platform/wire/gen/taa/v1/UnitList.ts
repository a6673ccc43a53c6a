// Original file: proto/taa/v1/admin.proto


export interface UnitList {
  /**
   * Opaque id of the device that has or had the list.
   */
  'device'?: (string);
  /**
   * Names the detached body with the certificates of the units (GetBody), 32 bytes.
   */
  'units'?: (Buffer | Uint8Array | string);
}

export interface UnitList__Output {
  /**
   * Opaque id of the device that has or had the list.
   */
  'device': (string);
  /**
   * Names the detached body with the certificates of the units (GetBody), 32 bytes.
   */
  'units': (Buffer);
}
