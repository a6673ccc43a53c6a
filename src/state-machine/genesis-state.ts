/** The replicated state of a new cluster, and the first leaf of its log. */

import { taiNs } from '#base/time/types.js';
import { genesisDocument, genesisHash, type Genesis } from '#evidence/genesis.js';
import { membershipOfGenesis } from '#evidence/members/membership.js';
import { initialDoubts } from './doubts.js';
import { StateMachineError, newerVersion, olderVersion } from './errors.js';
import { initialMembers } from './members/members.js';
import { emptyOutbox } from './subscribers/outbox.js';
import { initialPeople } from './members/people.js';
import { newestKeyOf, policyOfGenesis } from './policy.js';
import { encodeRecord, leafRandom, type RecordFields } from './records.js';
import { RegisterState } from './entries/register-state.js';
import { initialReports } from './subscribers/reports.js';
import { CommandMemory, OLDEST_VERSION, SUPPORTED_VERSION, type State } from './state.js';

/** @throws StateMachineError for an unusable policy, or a version that this program does not know */
export function initialState(genesis: Genesis): { readonly state: State; readonly leaf: Uint8Array } {
  const policy = policyOfGenesis(genesis.policy, genesis.lab);
  const version = genesis.stateMachineVersion ?? 1;
  if (version > SUPPORTED_VERSION) throw newerVersion(version);
  if (version < OLDEST_VERSION) throw olderVersion(version);
  const newest = newestKeyOf(policy);
  if (newest !== undefined && newest.version > version)
    throw new StateMachineError(
      'POLICY_MALFORMED',
      `${newest.key} in the policy needs state machine version ${newest.version}`,
    );
  const state: State = {
    version,
    policy,
    leap: { table: null, entries: [] },
    members: initialMembers(membershipOfGenesis(genesis)),
    people: initialPeople(genesis),
    devices: new Map(),
    identities: new Map(),
    nodes: new Map(),
    clocks: new Map(),
    pending: new Map(),
    nextDeadline: null,
    minute: 0n,
    minuteSizes: [0, 0],
    anchors: [],
    denials: new Map(),
    statements: new Map(),
    commands: new CommandMemory(),
    delayable: new Map(),
    releases: new Map(),
    register: new RegisterState(),
    outbox: emptyOutbox(),
    reports: initialReports(),
    spentKeys: new Map(),
    distrustedRoots: [],
    tlsKeys: [],
    certificates: new Map(),
    doubts: initialDoubts,
    backups: new Map(),
    interruptions: [],
    recoveries: [],
    uncovered: 1,
    lastBoundary: taiNs(0n),
  };
  const hash = genesisHash(genesisDocument(genesis));
  const leaf = encodeRecord(
    { type: 'genesis', time: genesis.createdAt, index: 0, node: '', rnd: leafRandom(hash, 0, 0) },
    {
      cluster: genesis.clusterId,
      genesis: hash,
      lab: genesis.lab,
      members: genesis.members.map(({ id, site, kind }) => ({ id, site, kind })),
      policy,
      stateMachineVersion: version,
    } satisfies RecordFields<'genesis'>,
  );
  return { state, leaf };
}
