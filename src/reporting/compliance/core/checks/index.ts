/** The compliance checks that a *scheme* (a set of accreditation criteria) can name. Registering a document is never enough to pass such a check. */

import { amber, type Check } from '../finding.js';
import * as clocks from './clocks.js';
import * as controls from './controls.js';
import { timeDistributed } from './distribution.js';
import * as expiry from './expiry.js';
import { holdoverAvailable } from './holdover.js';
import * as hosts from './hosts.js';
import { incidentChecks } from './incidents.js';
import { keysAccountedFor } from './key-custody.js';
import * as keys from './keys.js';
import { subscribersTold } from './notices.js';
import * as practice from './practice.js';
import * as subscribers from './subscribers.js';
import { anchoredOutside } from './anchors.js';

/** Makes a check that is always amber, for a criterion that the software cannot demonstrate. */
const alwaysAmber =
  (en: string, ja: string): Check =>
  () => [amber(en, ja)];

export const checks = {
  ...clocks,
  ...controls,
  ...expiry,
  ...hosts,
  ...keys,
  keysAccountedFor,
  ...practice,
  ...subscribers,
  ...incidentChecks,
  anchoredOutside,
  holdoverAvailable,
  subscribersTold,
  timeDistributed,
  jisUnshown: alwaysAmber(
    'conformity to JIS X 5094 is not claimed clause by clause; the examiner judges it',
    'JIS X 5094 の箇条ごとの適合性は、システムでは判定していません。審査でご確認いただく事項です',
  ),
  deviceUnshown: alwaysAmber(
    'this happens inside the TSA, where an audit of its clock does not look',
    'TSA 内部の事項であり、時刻監査では確認できません',
  ),
} as const satisfies Readonly<Record<string, Check>>;

export type CheckName = keyof typeof checks;
