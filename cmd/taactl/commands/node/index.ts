/** `taactl node …`: lists the members of the cluster, gives orders about them, and inspects the directory of a stopped node. */

import type { Argv } from 'yargs';
import { introducesFeature } from '#evidence/features.js';
import type { MembershipOrder } from '#evidence/members/membership-orders.js';
import type { Member } from '#evidence/members/membership.js';
import { inspectCommand } from './inspect.js';
import { enrolCommand, requestCommand, requestIssuingCommand } from './join.js';
import { listCommand } from './list.js';
import { checkBeforeProposing, printDryRun, submitOrder } from '../../order/submit.js';
import {
  isAddress,
  print,
  withConnection,
  type GlobalFlags,
  type Session,
  warnerOf,
} from '../../cli/settings.js';
import { dateFault } from '#platform/files/renewed-certificate.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { renderFields } from '../../../shared/output/table.js';
import { noteWaiting } from '../../order/waiting.js';
import { command, group, publicReason, withDryRun } from '../../cli/options.js';
import {
  checkMembershipOrder,
  requireHistoryKept,
  requireTransferPossible,
} from '#operations/operator/orders/membership-checks.js';
import { fetchAllStatuses } from '#operations/cluster-client/answers.js';
import { flag, requiredString, optionalString, requiredNumber } from '../../../shared/options.js';

/** Covers an election, and the time that the old leader waits for it. */
const TRANSFER_DEADLINE_MS = 15_000;

const renewIssuing = command(
  'renew-issuing <certificate>',
  {
    summary: "Put a member's new issuing certificate in force",
    details: 'The certificate may be for the present key or for a new one. The node uses it at once.',
    examples: ['taactl node renew-issuing renewed/issuing.crt'],
  },
  (sub) =>
    withDryRun(sub).positional('certificate', requiredString('PEM certificate from taactl ca renew-issuing')),
  async (flags, session) => {
    const { readCertificateFile } = await import('#operations/cluster-client/credentials.js');
    const { certificate, identity } = readCertificateFile(flags.certificate);
    const fault = dateFault(certificate.der);
    if (fault !== null) throw usageError(`${flags.certificate} cannot be put in force, because ${fault}`);
    const order = { command: 'renewIssuer', node: identity.name, certificate: certificate.der } as const;
    await submitOrder(flags, session, order, {
      extraFields: [
        ['node', identity.name],
        ['next', 'taactl status says NO_ISSUING_KEY while the node lacks the file of a new key'],
      ],
    });
  },
);

// ---- orders --------------------------------------------------------------------------------------------------------

const add = command(
  'add <member>',
  {
    summary: 'Add a node to the cluster',
    details:
      'The node becomes a voter once it has the whole log, or at once while the cluster has fewer than three voters. A standby waits for "taactl node promote".',
    examples: ['taactl node add answers/nagoya.member.yaml'],
  },
  (sub) => withAddress(withDryRun(sub).positional('member', memberFile)),
  (flags, session) =>
    submit(flags, session, async (cluster) => ({
      command: 'addNode',
      member: await readMember(flags.member, cluster, flags.address),
    })),
);

const replace = command(
  'replace <node> <member>',
  {
    summary: 'Replace a member with a new node, as when a site is lost or moves',
    details:
      'The old member leaves for good. Before this order, the new node makes a request with "taactl node request", which "taactl ca enrol" answers. The guide docs/guides/members.md has all steps.',
    examples: ['taactl node replace fukuoka answers/nagoya.member.yaml --reason "the site closes"'],
  },
  (sub) =>
    withForce(
      withAddress(withDryRun(sub).positional('node', nodeName).positional('member', memberFile)).option(
        'reason',
        publicReason,
      ),
    ),
  (flags, session) =>
    submit(flags, session, async (cluster) => ({
      command: 'replaceNode',
      node: flags.node,
      member: await readMember(flags.member, cluster, flags.address),
      reason: flags.reason,
    })),
);

const remove = command(
  'remove <node>',
  {
    summary: 'Remove a member for good, or withdraw an addition that is not yet in force',
    details: 'This also removes a standby whose promotion has begun.',
    examples: ['taactl node remove fukuoka --reason "the site closes"'],
  },
  (sub) => withForce(withDryRun(sub).positional('node', nodeName).option('reason', publicReason)),
  (flags, session) =>
    submit(flags, session, () =>
      Promise.resolve({ command: 'removeNode', node: flags.node, reason: flags.reason }),
    ),
);

const promote = command(
  'promote <node>',
  {
    summary: 'Make a standby a voter, once it has caught up',
    examples: ['taactl node promote nagoya'],
  },
  (sub) => withDryRun(sub).positional('node', nodeName),
  (flags, session) =>
    submit(flags, session, () => Promise.resolve({ command: 'promoteNode', node: flags.node })),
);

const nodeName = requiredString('name of the member');
const memberFile = requiredString(
  'the NAME.member.yaml of taactl ca enrol, or the member.yaml of taactl ca issue',
);

/** Validates the address early: the order cannot be changed, and a node at a mistyped address would never be found. */
const withAddress = <T>(cli: Argv<T>) =>
  cli
    .option('address', optionalString('host:port of its peers listener; by default the one in its request'))
    .check(
      ({ address }) =>
        address === undefined ||
        isAddress(address) ||
        `--address: ${JSON.stringify(address)} is not host:port of its peers listener, e.g. 192.0.2.40:7401`,
    );

const withForce = <T>(cli: Argv<T>) =>
  cli
    .option(
      'force',
      flag('give the order even if no certificate can be issued until the members that are down return'),
    )
    .option(
      'abandon-history',
      flag(
        'give the order even if no other member has all old records; without them no token can ever be checked',
      ),
    );

async function readMember(file: string, cluster: string, address: string | undefined): Promise<Member> {
  const { readMemberFile } = await import('#operations/operator/genesis-making.js');
  return readMemberFile(file, cluster, address ?? null);
}

async function submit(
  flags: GlobalFlags & { readonly force?: boolean; readonly abandonHistory?: boolean },
  session: Session,
  buildOrder: (cluster: string) => Promise<MembershipOrder>,
): Promise<void> {
  await withConnection(flags, session, async (connected) => {
    const { connection, credentials } = connected;
    const act = await buildOrder(connection.cluster);
    await requireHistoryKept(connection, act, flags.abandonHistory === true ? warnerOf(session) : null);
    await checkMembershipOrder(connection, warnerOf(session), act, flags.force);
    if (flags.dryRun === true) return printDryRun(flags, session, connected, [{ order: act }]);
    await checkBeforeProposing(connection, session, act);
    const { signAndSubmit } = await import('#operations/operator/submit-order.js');
    const committed = await signAndSubmit(connection, credentials.person, act);
    const waiting = noteWaiting(committed, session);
    const node = 'member' in act ? act.member.id : act.node;
    const document = {
      command: act.command,
      node,
      leaf: String(committed.leaf),
      raftIndex: String(committed.raftIndex),
      committedBy: committed.node,
      ...waiting?.json,
    };
    print(session, flags, document, () =>
      renderFields([
        ['ordered', act.command],
        ['node', node],
        ['record', `leaf ${committed.leaf}`],
        ['committed by', committed.node],
        ...(waiting?.fields ?? [['next', nextStepText(act)] as const]),
        ...('member' in act ? [['NTP', ntpStepText(act)] as const] : []),
      ]),
    );
  });
}

/** No other membership change is accepted until this one is in force, so a node that is lost meanwhile must be removed. */
function nextStepText(act: MembershipOrder): string {
  const next = 'taactl node list shows when it is in force';
  return act.command === 'promoteNode'
    ? `${next}; if ${act.node} is lost before, taactl node remove ${act.node} --reason TEXT takes it out`
    : next;
}

/** TSAs find a new member by themselves, but their chronyd does not: each node has an NTP key of its own for each TSA. */
function ntpStepText(act: Extract<MembershipOrder, { readonly member: Member }>): string {
  const step = `once ${act.member.id} runs, give each TSA that takes its time by NTP the new lines of taactl client ntp-keys DEVICE`;
  return act.command === 'replaceNode' ? `${step}, and have it delete the lines of ${act.node}` : step;
}

// ---- rolling upgrade -----------------------------------------------------------------------------------------------

const raiseVersion = command(
  'raise-version <next>',
  {
    summary: 'Raise the version of the state machine after an upgrade',
    details: 'Every member must already run a program that knows the new version.',
    examples: ['taactl node raise-version 11'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('next', requiredNumber('the new version, which is the present one plus 1'))
      .check(
        ({ next }) =>
          (Number.isSafeInteger(next) && next > 1) || 'the version must be a whole number, at least 2',
      ),
  (flags, session) =>
    submitOrder(
      flags,
      session,
      { command: 'raiseVersion', version: flags.next },
      {
        extraFields: [
          ['state machine', `version ${flags.next}: older programs can no longer run in this cluster`],
          ...(introducesFeature(flags.next, 'doubts')
            ? [
                [
                  'next',
                  'Run taactl doubt enter. Until then, verifiers answer "provisional" at best.',
                ] as const,
              ]
            : introducesFeature(flags.next, 'wrongTimeDoubts')
              ? [['next', 'Run taactl doubt enter, which looks for earlier failed audits by token.'] as const]
              : introducesFeature(flags.next, 'keyDoubts')
                ? [
                    [
                      'next',
                      'Run taactl doubt enter, which tells the cluster who held which key earlier.',
                    ] as const,
                  ]
                : []),
        ],
      },
    ),
);

// ---- leadership ----------------------------------------------------------------------------------------------------

const transfer = command(
  'transfer-leader [node]',
  {
    summary: 'Hand the leadership over to another voter',
    details: 'Without a name, the best suited voter is chosen.',
    examples: ['taactl node transfer-leader osaka', 'taactl node transfer-leader'],
  },
  (sub) => sub.positional('node', optionalString('name of the voter that should become leader')),
  (flags, session) =>
    withConnection(flags, session, async ({ connection }) => {
      requireTransferPossible(await fetchAllStatuses(connection), flags.node ?? null);
      const { value, node } = await connection.call(
        'TransferLeadership',
        { node: flags.node ?? '' },
        TRANSFER_DEADLINE_MS,
      );
      const leader = value.leader === '' ? null : value.leader;
      print(session, flags, { from: node, leader }, () =>
        renderFields([
          ['handed over by', node],
          ['leader', leader ?? 'not known yet'],
        ]),
      );
    }),
);

const preferSite = command(
  'prefer-site [site]',
  {
    summary: 'Choose the preferred site for the leader',
    details: 'The leadership moves to that site, and returns there after a failure.',
    examples: ['taactl node prefer-site tokyo', 'taactl node prefer-site --none'],
  },
  (sub) =>
    withDryRun(sub)
      .positional('site', optionalString('site of a full member'))
      .option('none', flag('prefer no site'))
      .check(({ site = '', none }) => (site === '') === none || 'give either a site, or --none'),
  async (flags, session) => {
    const site = flags.site ?? null;
    const leader =
      site === null ? 'stays where it is' : `goes to ${site} once a node there has been up for a while`;
    await submitOrder(flags, session, { command: 'preferSite', site }, { extraFields: [['leader', leader]] });
  },
);

export const nodeCommands = group('node', 'List, add, replace and remove the nodes at the sites', [
  inspectCommand,
  listCommand,
  requestCommand,
  enrolCommand,
  add,
  replace,
  remove,
  promote,
  requestIssuingCommand,
  renewIssuing,
  transfer,
  preferSite,
  raiseVersion,
]);
