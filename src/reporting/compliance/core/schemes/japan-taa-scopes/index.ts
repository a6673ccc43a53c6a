/** The scope of each row of the Japanese criteria. When a row gets another check or paper, change its `checked` too. */

import type { Scopes } from '../../scheme.js';
import { disclosureScopes } from './disclosure.js';
import { facilitiesScopes } from './facilities.js';
import { operationScopes } from './operation.js';
import { safetyScopes } from './safety.js';
import { technicalScopes } from './technical.js';

export const japanTaaScopes: Scopes = {
  ...technicalScopes,
  ...operationScopes,
  ...facilitiesScopes,
  ...safetyScopes,
  ...disclosureScopes,
};
