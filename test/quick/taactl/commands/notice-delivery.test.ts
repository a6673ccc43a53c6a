/** Tests the output of `taactl notice test` and `subscriber show` when the nodes differ from each other, or a notice can no longer be sent. */

import test from 'ava';
import { contactText, undeliveredFields } from '../../../../cmd/taactl/commands/notice/deliveries.js';
import type { Contact } from '#state-machine/subscribers/details.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { taactl } from '../../../support/taactl/run.js';
import {
  mailTestRows,
  contactStates,
  undeliveredNotices,
} from '#operations/operator/subscribers/deliveries.js';
import type { Answer } from '#operations/cluster-client/messages.js';
import { taiNs } from '#base/time/types.js';

test('the mail test has a row for every member, and marks only tested ones as tested', (t) => {
  const unconfigured = { server: '', recipient: '', reply: '', problem: 'no mail server', warnings: [] };
  const members = ['full', 'witness', 'down', 'unknown'].map((node) => ({
    node,
    kind: node === 'witness' ? node : 'full',
  }));
  const rows = mailTestRows(members, [
    { node: 'full', value: unconfigured },
    { node: 'witness', value: unconfigured },
    { node: 'down', error: new RpcError('UNREACHABLE') },
  ]);
  t.deepEqual(
    rows.map(({ result }) => result),
    ['failed', 'not needed', 'not tested', 'not tested'],
  );
  t.regex(rows[2]?.problem ?? '', /^UNREACHABLE/);
  t.throws(() => mailTestRows(members, [{ node: 'full', error: new RpcError('ROLE_NOT_ALLOWED') }]));
});

function shown(deliveries: Answer<'ListNotices'>['deliveries'], isOfSubscriber = false): string {
  const known: readonly Contact[] = [
    { way: 'email', address: 'gone@a.example' },
    { way: 'webhook', address: 'https://a.example/?a&b' },
  ];
  const response = { notices: [{ notice: 9n, subscribers: [], timeTaiNs: taiNs(0n) }], deliveries };
  const contacts = contactStates(known, () => [], response);
  const undelivered = undeliveredNotices(response, contacts);
  const fields = undeliveredFields({ subscriber: 's-1', contacts, undelivered }, isOfSubscriber);
  return [
    ...contacts.map((contact) => contactText(contact, undelivered)),
    ...fields.map((field) => field.join(': ')),
  ].join('\n');
}

test('subscriber show offers to resend only notices that can be resent, and keeps working contacts', (t) => {
  const refused = (notice: bigint) => ({ notice, contact: 0, outcome: 'refused', reply: '550 5.1.1' });
  const lapsed = { notice: 2n, contact: 0, outcome: 'lapsed', reply: '' };
  const deliveries = { latest: [refused(9n)], undelivered: [lapsed, refused(3n), refused(9n)] };
  t.deepEqual(shown(deliveries).split('\n'), [
    'gone@a.example (refused notice 9: 550 5.1.1)',
    'https://a.example/?a&b (has not received the notices below)',
    'not arrived: notice 2, and any that waited before it: not sent within 30 days',
    'not arrived: notice 3: refused (550 5.1.1); it is too old to be sent again',
    'not arrived: notice 9: refused (550 5.1.1)',
    "to send again: taactl subscriber set s-1 --email ADDRESS --webhook 'https://a.example/?a&b' --again 9",
  ]);
  t.regex(shown(deliveries, true), /to read it: taactl notice show 9$/);
});

test('a wrong recipient of the mail test, and a name that a report cannot print, are named before any connection', async (t) => {
  const { code, err } = await taactl(['notice', 'test', '--to', 'Ops <ops@a.example>']);
  t.deepEqual([code, /--to: .* is not a plain e-mail address/.test(err)], [2, true]);
  t.regex((await taactl(['subscriber', 'set', 's-1', '--name', '한국'])).err, /U\+D55C/);
});
