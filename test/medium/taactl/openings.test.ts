/**
 * Tests the summary sentence that commands about the cluster print first on a terminal. Each test compares the sentence with the JSON and the
 * exit code: the summary may report an unqualified success only if there is no fault at all.
 */

import test from 'ava';
import { DAY_S } from '#base/time/types.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { AdminBackend } from '#rpc/backend.js';
import { newExpiry, type Expiry } from '#state-machine/expiry/expiry.js';
import { clockOpening } from '../../../cmd/taactl/commands/clock/opening.js';
import { openingOf as complianceOpening } from '../../../cmd/taactl/commands/compliance/text.js';
import { block } from '../../sites/support/guides.js';
import { seen } from '../../support/console/surveyed.js';
import { keyedCluster } from '../../support/state-machine/keyed-cluster.js';
import { openingOf } from '../../support/taactl/openings.js';
import { taactlOnScreen } from '../../support/taactl/run.js';
import { serveCluster } from '../../support/taactl/served-cluster.js';
import { twoNodes } from '../../support/taactl/two-nodes.js';

type Clock = ReturnType<AdminBackend['clock']>;
type Status = ReturnType<AdminBackend['status']>;

const unreachable = (): never => {
  throw new RpcError('UNREACHABLE');
};

test.serial(
  'clock status opens with the state of each clock, and with every fault of its tables',
  async (t) => {
    const { first, second, flags } = await twoNodes(t);
    const model = first.backend.admin.clock();
    const sound: Clock = {
      ...model,
      peers: 'agree',
      clockPeers: model.clockPeers.slice(0, 1),
      leapStatus: null,
      toSynchronisationNs: '0',
    };
    first.backend.admin.clock = () => sound;
    const references = model.sources.filter(({ role }) => role === 'reference');
    const withMonitors = references.flatMap((source) => [source, { ...source, role: 'monitor' }]);
    const both = 'The clocks of n1, n2 are synchronised';
    const scenes: readonly (readonly [Partial<Clock> | null, string])[] = [
      [{}, `${both}, within ±0.001 ms.`],
      [{ now: null }, `${both}.`],
      [null, 'No answer: n2; synchronised: n1.'],
      [{ state: 'CLOCK_STATE_QUARANTINED' }, 'Quarantined: n2; synchronised: n1.'],
      [
        { state: 'CLOCK_STATE_ACQUIRING', toSynchronisationNs: '5000000000' },
        'Acquiring: n2; synchronised: n1.',
      ],
      [
        { state: 'CLOCK_STATE_ACQUIRING', toSynchronisationNs: '-1' },
        'The clock of n2 serves no time, and waits for a person: taactl doctor says why. Acquiring: n2; synchronised: n1.',
      ],
      [{ referenceJumpNs: '200000000' }, `${both}, but the reference has jumped at n2.`],
      [{ state: 'CLOCK_STATE_UNSPECIFIED' }, 'Unknown: n2; synchronised: n1.'],
      [
        { state: 'CLOCK_STATE_HOLDOVER', carriedBy: 'oscillator' },
        'Holdover: n2; synchronised: n1; the reference is silent at n2.',
      ],
      [{ anomaly: 'confirmed' }, `${both}, but the reference is wrong at n2.`],
      [{ anomaly: 'suspected' }, `${both}, but the reference is suspected at n2.`],
      [{ peers: 'disagree' }, `${both}, but a peer disagrees at n2.`],
      [{ peers: 'unknown' }, `${both}, but no majority of the peers confirms the time at n2.`],
      [{ clockPeers: model.clockPeers }, `${both}, but a peer is silent at n2.`],
      [{ leap: 'LEAP_STATE_DOUBTFUL' }, `${both}, but the next leap second is in doubt at n2.`],
      [{ leapStatus: model.leapStatus }, `${both}, but the leap-second list is not approved at n2.`],
      [{ unmonitored: true, sources: withMonitors }, `${both}, but no monitor answers at n2.`],
      [{ unmonitored: true, sources: references }, `${both}, within ±0.001 ms.`],
    ];
    for (const [change, expected] of scenes) {
      second.backend.admin.clock = change === null ? unreachable : () => ({ ...sound, ...change });
      const { opening, json, code } = await openingOf<{ nodes: { state?: string }[] }>(t, [
        'clock',
        'status',
        ...flags,
      ]);
      t.is(opening, expected);
      t.is(opening.startsWith(both), code === 0 && json.nodes.every(({ state }) => state === 'synchronised'));
    }
    const missed = sound.clockPeers.map((peer) => ({ ...peer, silent: true }));
    first.backend.admin.clock = () => ({ ...sound, clockPeers: missed });
    second.backend.admin.clock = unreachable;
    t.is((await openingOf(t, ['clock', 'status', ...flags])).opening, 'No answer: n2; synchronised: n1.');
  },
);

interface Members {
  readonly restartObstacles: readonly { readonly site: string }[] | null;
  readonly nodes: readonly { readonly node: string; readonly recentlyActive: boolean | null }[];
}

test.serial(
  'node list opens with whether a restart is safe, and with the members that are not in order',
  async (t) => {
    const { first, second, flags } = await twoNodes(t);
    const sound = first.backend.admin.status();
    const withMember = (change: object) => sound.nodes.map((member) => ({ ...member, ...change }));
    const safe = 'It is safe to restart any one site';
    const follower = { role: 'RAFT_ROLE_FOLLOWER' } as const;
    const scenes: readonly (readonly [Partial<Status>, string])[] = [
      [{}, `${safe}.`],
      [{ nodes: withMember({ recentlyActive: false }) }, `${safe}; not active: n1.`],
      [{ nodes: withMember({ suspect: true }) }, `${safe}; suspect log: n1.`],
      [
        { brokenLinks: [{ from: 'n1', to: 'n2', passesSmallMessages: true }] },
        `${safe}; broken link: n1 to n2.`,
      ],
      [{ membershipPending: true }, `${safe}; a change of members is under way.`],
      [
        { restartObstacles: ['tokyo', 'osaka'].map((site) => ({ site, reason: 'critical' })) },
        'It is not safe to restart tokyo or osaka.',
      ],
      [
        { restartObstacles: ['requests', 'reference'].map((reason) => ({ site: 'osaka', reason })) },
        'It is not safe to restart osaka.',
      ],
      [{ ...follower, leader: '' }, 'It is not known whether a restart is safe: nobody leads.'],
      [
        { ...follower, leader: 'n3' },
        'It is not known whether a restart is safe: the leader did not answer.',
      ],
    ];
    for (const [change, expected] of scenes) {
      for (const { backend } of [first, second]) backend.admin.status = () => ({ ...sound, ...change });
      const { opening, json } = await openingOf<Members>(t, ['node', 'list', ...flags]);
      t.is(opening, expected);
      t.is(opening.startsWith(safe), json.restartObstacles?.length === 0);
      t.is(
        opening.includes('not active'),
        json.nodes.some(({ recentlyActive }) => recentlyActive === false),
      );
    }
  },
);

test.serial(
  'expiry opens with its most urgent warning, or else with what it knows of the next end',
  async (t) => {
    const { first, second, flags } = await twoNodes(t);
    const inDays = (days: number): number => Math.floor(Date.now() / 1000) + (days + 0.5) * DAY_S;
    const dayOf = ({ until }: Expiry): string => new Date(until * 1000).toISOString().slice(0, 10);
    const lasting = newExpiry('node', 'node/tokyo', { until: inDays(900) });
    const next = newExpiry('person', 'admin/ann', { until: inDays(364) });
    const unknown = newExpiry('person', 'admin/bob', { source: 'none', until: inDays(364) });
    const unknownAndDue = { ...unknown, until: inDays(30) };
    const expired = newExpiry('tsa', 'client/tsa-1', { until: inDays(-2) });
    const nothing = 'Nothing with a known end is due for renewal';
    const scenes: readonly (readonly [readonly Expiry[], string])[] = [
      [[lasting, next], `${nothing}; the next end is on ${dayOf(next)}.`],
      [[lasting, unknown], `${nothing}, but no end is known for admin/bob.`],
      [
        [lasting, newExpiry('cap', 'openEntries', { used: 8, limit: 10 })],
        'The cluster has 8 of at most 10 open entries of the register.',
      ],
      [
        [unknownAndDue, expired],
        `The certificate of client/tsa-1 expired on ${dayOf(expired)}; 2 warnings follow the table.`,
      ],
    ];
    for (const [list, expected] of scenes) {
      for (const { backend } of [first, second]) Object.assign(backend.expiry, { list: () => list });
      const { opening, json } = await openingOf<{ entries: { state: string }[]; warnings: string[] }>(t, [
        'expiry',
        ...flags,
      ]);
      t.is(opening, expected);
      t.is(opening.startsWith(nothing), json.warnings.length === 0);
      t.is(
        opening.includes('the next end'),
        json.entries.every(({ state }) => state === 'ok'),
      );
    }
  },
);

test.serial(
  'compliance status opens with the counts of its JSON, for the rows that were typed',
  async (t) => {
    const { appoint } = await serveCluster(t, keyedCluster());
    const flags = appoint('ann', 'auditor');
    const statusOf = (...more: string[]) =>
      openingOf<{ counts: { red: number; amber: number }; rows: unknown[] }>(t, [
        'compliance',
        'status',
        ...more,
        ...flags,
      ]);
    const { opening, json, code } = await statusOf();
    const { red, amber } = json.counts;
    t.is(opening, `Not every criterion is green: ${red} red and ${amber} amber, of ${json.rows.length}.`);
    t.is(code, 1);
    t.is((await statusOf('o8.2')).opening, 'o8.2: Not every criterion is green: 1 red and 0 amber, of 1.');
    t.regex(
      (await statusOf('--language', 'ja')).opening,
      new RegExp(`^緑でない基準があります。.*赤が ${red}、`),
    );
  },
);

test('compliance status calls every criterion green only if none is amber', (t) => {
  t.is(complianceOpening({ green: 89, amber: 0, red: 0 }, [], 'en'), 'Every criterion is green.');
  t.regex(complianceOpening({ green: 88, amber: 1, red: 0 }, [], 'en'), /^Not every criterion is green/);
});

test.serial('-o wide on a terminal prints what a pipe gets, without an opening sentence', async (t) => {
  const { flags, ask } = await twoNodes(t);
  const wide = ['node', 'list', '-o', 'wide'];
  t.is((await taactlOnScreen([...wide, ...flags], 1_000)).out, (await ask(...wide)).out);
});

test.serial(
  'the samples of expiry and clock status in the guides open as a terminal does in their state',
  async (t) => {
    const firstLineOf = (guide: string, words: string) => block(guide, words, 'text').split('\n')[0];
    const { first, second, flags } = await twoNodes(t);
    const list = [newExpiry('person', 'admin/tanaka', { source: 'none' })];
    for (const { backend } of [first, second]) Object.assign(backend.expiry, { list: () => list });
    t.is(firstLineOf('certificates.md', 'KEY SINCE'), (await openingOf(t, ['expiry', ...flags])).opening);
    const waiting = ['tokyo', 'osaka', 'fukuoka'].map((node) => ({
      node,
      value: seen(
        node,
        {},
        { state: 'CLOCK_STATE_ACQUIRING', toSynchronisationNs: '-1', referenceJumpNs: '200000000' },
      ).clock,
    }));
    const [sample = ''] = block('troubleshooting.md', 'SERVES IN', 'text').split('\n\n');
    t.is(sample.replaceAll('\n', ' '), clockOpening(waiting));
  },
);
