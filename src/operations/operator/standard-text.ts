/** A node's frequency standard in words, for `taactl clock` and `taactl doctor`. */

import { formatRoughly } from '#base/time/duration-text.js';
import type { FrequencyStandard__Output } from '#platform/wire/gen/taa/v1/FrequencyStandard.js';

const states: Readonly<Record<string, string>> = {
  ready: 'is ready',
  carrying: 'carries the clock',
  silent: 'does not answer',
  unexpected: 'carries nothing, because it does not answer with the declared stratum and refid',
  unmeasured: 'has not been measured against the reference yet',
  unconfirmed:
    'may have stepped, or was not observed for a while, and waits for the reference or another voter to confirm it',
  notEnabled: 'carries nothing until the cluster is upgraded to state machine version 10',
};

export function describeStandard({
  name,
  state,
  declaredPpb,
  assumedPpb,
  observedNs,
  stratum,
  refid,
  identityDeclared,
}: FrequencyStandard__Output): string {
  const identity =
    refid === '' ? '' : ` (stratum ${stratum}, refid ${refid}${identityDeclared ? '' : ', not declared'})`;
  const said = `the frequency standard ${name}${identity} ${states[state] ?? state}`;
  if (assumedPpb === '0') return said;
  const rate =
    assumedPpb === declaredPpb
      ? `the declared ${declaredPpb} ppb`
      : `${assumedPpb} ppb (${declaredPpb} declared)`;
  return `${said}; ${formatRoughly(BigInt(observedNs))} of observation prove ${rate}`;
}
