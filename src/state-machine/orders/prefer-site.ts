/**
 * The order with which an administrator chooses the site at which the Raft leader should be; null means
 * anywhere. Applying the order only stores the preference. The leader then transfers its leadership to that
 * site (src/node/core/membership/raft-target.ts).
 *
 * This is a short example of how an order is declared. ./kind.ts explains the fields.
 */

import { orderFormat, orNull, text } from '#evidence/order-fields.js';
import { viewOf } from '../members/members.js';
import { accept, refuse } from '../refusals.js';
import { orderKind } from './kind.js';

export const preferSite = orderKind(orderFormat('preferSite', { site: orNull(text({ min: 1, max: 64 })) }), {
  notes: { site: 'where the leader should be; `null`: anywhere' },
  roles: ['admin'],
  approval: 'routine',
  record: 'sitePreference',
  recordFields: ({ site }) => ({ site }),
  apply: (context, { site }, { record }) => {
    const { members } = context.state;
    const able = viewOf(members).current.members.filter(({ kind }) => kind === 'full');
    const sites = [...new Set(able.map((member) => member.site))];
    if (site !== null && !sites.includes(site)) {
      return refuse(
        'SITE_UNKNOWN',
        `no node could lead at ${site}: it has no full member in force; name one of ${sites.join(', ')}`,
      );
    }
    const leaf = record();
    members.preferredSite = site;
    context.events.push({ kind: 'membershipChanged' });
    return accept(leaf);
  },
});
