import { introducesFeature } from '#evidence/features.js';
import { orderFormat, uint } from '#evidence/order-fields.js';
import { beginLeases } from '../audits/leases.js';
import { beginDoubts } from '../doubts.js';
import { newerVersion } from '../errors.js';
import { viewOf } from '../members/members.js';
import { accept, refuse } from '../refusals.js';
import { SUPPORTED_VERSION, type State } from '../state.js';
import { dropOutdatedDerivations } from '../subscribers/coverage.js';
import { orderKind } from './kind.js';
import { summariseAudits } from '../audits/apply.js';

/** Raises the state machine by one version, if every member has reported a program that supports it. */
export const raiseVersion = orderKind(orderFormat('raiseVersion', { version: uint(1_000_000) }), {
  roles: ['admin'],
  approval: 'permits',
  record: 'versionRaised',
  recordFields: ({ version }) => ({ version }),
  apply: (context, { version }, { record }) => {
    const { state } = context;
    if (version !== state.version + 1) {
      return refuse(
        'VERSION_NOT_ALLOWED',
        `the state machine is at version ${state.version} and is raised by one at a time, not to ${version}`,
      );
    }
    const { current, target } = viewOf(state.members);
    const names = new Set([...current.members, ...target.members].map(({ id }) => id));
    const behind = [...names].sort().filter((id) => (state.nodes.get(id)?.supports ?? 0) < version);
    if (behind.length > 0) {
      return refuse(
        'VERSION_NOT_ALLOWED',
        `version ${version} is not supported yet by ${behind.map((id) => programOf(state, id)).join(', ')}; ` +
          'start the newer program there first',
      );
    }
    // Every member has reported support. A node that runs an older program nevertheless (it was downgraded since) must
    // stop here: if it refused what the others accept, its log would differ.
    if (version > SUPPORTED_VERSION) throw newerVersion(version);
    const leaf = record();
    state.version = version;
    if (introducesFeature(version, 'auditSummaries')) state.devices.forEach(summariseAudits);
    dropOutdatedDerivations(state);
    beginLeases(context);
    beginDoubts(context, leaf);
    return accept(leaf);
  },
});

function programOf({ nodes }: State, id: string): string {
  const node = nodes.get(id);
  return node === undefined
    ? `${id} (never started)`
    : `${id} (program ${node.version}, up to ${node.supports})`;
}
