// Original file: proto/taa/v1/admin.proto

import type { Client as _taa_v1_Client, Client__Output as _taa_v1_Client__Output } from '../../taa/v1/Client.js';
import type { UnitList as _taa_v1_UnitList, UnitList__Output as _taa_v1_UnitList__Output } from '../../taa/v1/UnitList.js';

export interface ListClientsResponse {
  /**
   * The devices asked for.
   */
  'clients'?: (_taa_v1_Client)[];
  /**
   * Every list of time-stamping units that these devices ever had. AdminService leaves it empty, because staff search the log.
   */
  'unitLists'?: (_taa_v1_UnitList)[];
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
}
