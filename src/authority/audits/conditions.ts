/** The names of what can be wrong with a device. This file imports nothing, because the console's pages use it in the browser. */

/** src/console/view/devices.ts explains each. */
export type DeviceCondition =
  | 'compromised'
  | 'held'
  | 'stopped'
  | 'suspended'
  | 'new'
  | 'failed'
  | 'wrongSigner'
  | 'noToken'
  | 'uncertified'
  | 'withoutInterlock'
  | 'silent'
  | 'expired'
  | 'outdated'
  | 'unknown'
  | 'audited'
  | 'certified';
