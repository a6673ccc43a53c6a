/** Finds out whether notices reach subscribers: the notices queued for each contact, those that never arrived, and the result of a test e-mail. */

import type { Contact } from '#state-machine/subscribers/details.js';
import type { RpcError } from '#platform/wire/rpc-error.js';
import type { NodeAnswer } from '../../cluster-client/answers.js';
import { isDenied } from '../../cluster-client/errors.js';
import type { Answer, Status } from '../../cluster-client/messages.js';

type Result = Readonly<{ notice: bigint; outcome: string; reply: string }>;

export type ContactState = Readonly<Record<keyof Contact, string>> & {
  /** Newest first. */
  readonly waiting: readonly bigint[];
  /** The newest result on record; null if there is none since the contacts were set. */
  readonly last: Result | null;
};

/** `isWaiting`: the notice is still queued for a contact. `canResend`: it is within the 30 days that `--again` reaches. */
export type Undelivered = Result & Readonly<Record<'isWaiting' | 'canResend', boolean>>;

export const contactStates = (
  contacts: readonly Contact[],
  waitingAt: (contact: number) => readonly bigint[],
  { deliveries }: Answer<'ListNotices'>,
): readonly ContactState[] =>
  contacts.map(({ way, address }, i) => {
    const found = deliveries?.latest.find(({ contact }) => contact === i);
    const last =
      found === undefined ? null : { notice: found.notice, outcome: found.outcome, reply: found.reply };
    return { way, address, waiting: waitingAt(i), last };
  });

export const undeliveredNotices = (
  { notices, deliveries }: Answer<'ListNotices'>,
  contacts: readonly ContactState[],
): readonly Undelivered[] =>
  deliveries?.undelivered.map(({ notice, outcome, reply }) => ({
    notice,
    outcome,
    reply,
    isWaiting: contacts.some(({ waiting }) => waiting.includes(notice)),
    canResend: outcome !== 'lapsed' && notices.some((owed) => owed.notice === notice),
  })) ?? [];

export type MailTestRow = Readonly<Answer<'TestMail'>> & {
  readonly node: string;
  readonly result: 'accepted' | 'failed' | 'not tested' | 'not needed';
};

const nothing = { server: '', recipient: '', reply: '', problem: '', warnings: [] };

/** @throws RpcError if the caller's role may not test */
export function mailTestRows(
  members: readonly Pick<Status['nodes'][number], 'node' | 'kind'>[],
  answers: readonly NodeAnswer<Answer<'TestMail'>>[],
): readonly MailTestRow[] {
  const names = new Set([...members, ...answers].map(({ node }) => node));
  return [...names].map((node) => {
    const answer = answers.find((each) => each.node === node);
    if (answer === undefined || 'error' in answer)
      return { node, result: 'not tested', ...nothing, problem: whyNotTested(answer?.error) };
    const { value } = answer;
    // A witness needs no mail server, because it leads only until another node can take over.
    const isWitness = members.some((member) => member.node === node && member.kind === 'witness');
    if (isWitness && value.server === '') return { node, result: 'not needed', ...nothing };
    return { node, result: value.problem === '' ? 'accepted' : 'failed', ...value };
  });
}

function whyNotTested(error: RpcError | undefined): string {
  if (error === undefined) return 'its address is not known; add it to --endpoints';
  if (isDenied(error)) throw error;
  return error.message;
}
