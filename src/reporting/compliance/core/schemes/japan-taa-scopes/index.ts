/**
 * Joins the *scopes* of the Japanese accreditation criteria: the texts that say what the software checks for a criterion, and what the
 * examiner must judge. When a criterion gets another check or paper, update its `checked` text too.
 */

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
