// Original file: proto/taa/v1/admin.proto

import type { Client as _taa_v1_Client, Client__Output as _taa_v1_Client__Output } from '../../taa/v1/Client.js';
import type { UnitList as _taa_v1_UnitList, UnitList__Output as _taa_v1_UnitList__Output } from '../../taa/v1/UnitList.js';
import type { RevokedUnit as _taa_v1_RevokedUnit, RevokedUnit__Output as _taa_v1_RevokedUnit__Output } from '../../taa/v1/RevokedUnit.js';

export interface ListClientsResponse {
  /**
   * The devices asked for.
   */
  'clients'?: (_taa_v1_Client)[];
  /**
   * Every list of time-stamping units that these devices ever had. AdminService leaves it empty, because staff search the log.
   */
  'unitLists'?: (_taa_v1_UnitList)[];
  /**
   * The units of all devices that this node has found revoked, until the theft is reported or the unit is replaced. Only AdminService
   * fills it, and only if one device was asked for.
   */
  'revokedUnits'?: (_taa_v1_RevokedUnit)[];
}

export interface ListClientsResponse__Output {
  /**
   * The devices asked for.
   */
  'clients': (_taa_v1_Client__Output)[];
  /**
   * Every list of time-stamping units that these devices ever had. AdminService leaves it empty, because staff search the log.
   */
  'unitLists': (_taa_v1_UnitList__Output)[];
  /**
   * The units of all devices that this node has found revoked, until the theft is reported or the unit is replaced. Only AdminService
   * fills it, and only if one device was asked for.
   */
  'revokedUnits': (_taa_v1_RevokedUnit__Output)[];
}
