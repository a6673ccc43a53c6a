/** The findings about the nodes' software releases. Nodes and `taactl` are compatible with the previous release, but not with older releases. */

import { isOlder } from '#base/node-version/check.js';
import { areas } from '#reporting/diagnosis/declaration.js';
import { found, inAreas, restatingTitle, type DoctorFinding } from './finding.js';
import type { Status } from '../../cluster-client/messages.js';

/** The release before this one. The test of the upgrade from the last release fails if this number falls behind. */
export const OLDEST_SUPPORTED_RELEASE = '0.18.0';

/** Such a node lacks checks that this program expects, so its silence about an area proves nothing. */
export function tooOldFindings({ node, version }: Status): readonly DoctorFinding[] {
  if (!isOlder(version, OLDEST_SUPPORTED_RELEASE)) return [];
  const detail = {
    en: `it runs ${version}, and this program needs ${OLDEST_SUPPORTED_RELEASE} or later`,
    ja: `バージョンは ${version} ですが、${OLDEST_SUPPORTED_RELEASE} 以降が必要です`,
  };
  const unchecked = found('tooOld', node, restatingTitle('its program is too old to report this'));
  const otherAreas = areas.filter((area) => area !== 'versions');
  return [found('NODE_TOO_OLD', node, detail), ...inAreas(unchecked, otherAreas)];
}

export function mixedVersions(views: readonly Status[]): readonly DoctorFinding[] {
  if (new Set(views.map(({ version }) => version)).size <= 1) return [];
  const programs = views.map(({ node, version }) => `${node} ${version}`).join(', ');
  return [
    found('mixedVersions', null, {
      en: `the nodes run different programs (${programs})`,
      ja: `現在のバージョンは ${programs} です`,
    }),
  ];
}
