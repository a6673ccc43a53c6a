/** Summarises whom a genesis gives authority. Its makers and signers must see this summary, because a genesis can never be changed. */

import { posixLabel } from '#base/calendar.js';
import { parseCertificate } from '#base/x509.js';
import { fingerprintOf } from '../../cluster-client/answers.js';
import { signaturesNeeded, SINGLE_SIGNATURE } from '#state-machine/approval/approvals.js';
import { policyOfGenesis } from '#state-machine/policy.js';
import type { Genesis } from '#evidence/genesis.js';
import { peopleOfGenesis } from '#evidence/members/people.js';
import { subjectOf } from '../genesis-making.js';
import type { Fields } from '../orders/text.js';

export interface GenesisSummary {
  readonly json: {
    /** `key` is the fingerprint of the person's request. */
    readonly people: readonly Readonly<Record<'name' | 'role' | 'key', string>>[];
    readonly roots: readonly Readonly<Record<'subject' | 'notAfter', string>>[];
    /** What an administrator's order takes. That is less than the policy asks for if too few people may sign. */
    readonly signatures: Readonly<Record<'permits' | 'routine', number>>;
  };
  readonly fields: Fields;
  /** Null if nobody can act alone, and in a laboratory. */
  readonly warning: string | null;
}

const ALONE =
  'warning: with this genesis, one administrator alone can appoint others and change members and policy, and so can a thief of that key. ' +
  'For production, make a genesis with at least three administrators, and a --policy with "approvals: { permits: 2 }"';

export function summariseGenesis(genesis: Genesis): GenesisSummary {
  const founders = peopleOfGenesis(genesis);
  const { approvals } = policyOfGenesis(genesis.policy, genesis.lab);
  // The number is the same for every administrator.
  const by = founders.find(({ role }) => role === 'admin')?.name ?? '';
  const needed = (approval = SINGLE_SIGNATURE): number =>
    signaturesNeeded({ approval, about: null }, founders, by);
  const signatures = { permits: needed(approvals?.permits), routine: needed(approvals?.routine) };
  const people = founders.map(({ name, role, spki }) => ({ name, role, key: fingerprintOf(spki) }));
  const roots = genesis.trustAnchors.map((der) => ({
    subject: subjectOf(der),
    notAfter: posixLabel(parseCertificate(der).notAfter),
  }));
  return {
    json: { people, roots, signatures },
    fields: [
      ...people.map(({ name, role, key }) => ['person', `${name} (${role}), key ${key}`] as const),
      ...roots.map(({ subject, notAfter }) => ['root', `${subject}, until ${notAfter}`] as const),
      [
        'signatures',
        `${signatures.permits} for orders that permit something, ${signatures.routine} for routine orders`,
      ],
    ],
    warning: signatures.permits === 1 && !genesis.lab ? ALONE : null,
  };
}
