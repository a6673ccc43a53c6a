// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

/**
 * A free-running clock that a node measures against the reference, and that carries its clock through an outage of the reference.
 */
export interface FrequencyStandard {
  /**
   * Name of the source.
   */
  'name'?: (string);
  /**
   * `ready`, `carrying`, `silent`, `unexpected` (its stratum or refid is not the declared one), `unmeasured` (not yet measured against the
   * reference), `unconfirmed` (after a restart, a silence or a jump, no other clock has confirmed it yet) or
   * `notEnabled` (the cluster runs a state machine version below 10).
   */
  'state'?: (string);
  /**
   * The largest rate error that the configuration declares. Unit: parts per billion.
   */
  'declaredPpb'?: (number | string | Long);
  /**
   * The rate error that the node assumes: the declared one, or the proven one if that is larger. Unit: parts per billion; 0 if unmeasured.
   */
  'assumedPpb'?: (number | string | Long);
  /**
   * Time over which the rate was observed. Unit: ns.
   */
  'observedNs'?: (number | string | Long);
  /**
   * Why the measurement was dropped lately; empty if it was not.
   */
  'dropped'?: (string);
  /**
   * The stratum of its last answer.
   */
  'stratum'?: (number);
  /**
   * The reference id of its last answer, as letters or as an IPv4 address; empty before the first answer.
   */
  'refid'?: (string);
  /**
   * Whether the configuration declares both the stratum and the reference id.
   */
  'identityDeclared'?: (boolean);
}

/**
 * A free-running clock that a node measures against the reference, and that carries its clock through an outage of the reference.
 */
export interface FrequencyStandard__Output {
  /**
   * Name of the source.
   */
  'name': (string);
  /**
   * `ready`, `carrying`, `silent`, `unexpected` (its stratum or refid is not the declared one), `unmeasured` (not yet measured against the
   * reference), `unconfirmed` (after a restart, a silence or a jump, no other clock has confirmed it yet) or
   * `notEnabled` (the cluster runs a state machine version below 10).
   */
  'state': (string);
  /**
   * The largest rate error that the configuration declares. Unit: parts per billion.
   */
  'declaredPpb': (string);
  /**
   * The rate error that the node assumes: the declared one, or the proven one if that is larger. Unit: parts per billion; 0 if unmeasured.
   */
  'assumedPpb': (string);
  /**
   * Time over which the rate was observed. Unit: ns.
   */
  'observedNs': (string);
  /**
   * Why the measurement was dropped lately; empty if it was not.
   */
  'dropped': (string);
  /**
   * The stratum of its last answer.
   */
  'stratum': (number);
  /**
   * The reference id of its last answer, as letters or as an IPv4 address; empty before the first answer.
   */
  'refid': (string);
  /**
   * Whether the configuration declares both the stratum and the reference id.
   */
  'identityDeclared': (boolean);
}
