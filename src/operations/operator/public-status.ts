/** Reduces the nodes' status replies to the public status of the service: sites and their states, and nothing about a TSA or a subscriber. */

import type { PublicStatus, ServiceState, SiteState } from '#verifier/pages/status.js';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import type { Connection } from '../cluster-client/connection.js';
import { usageError } from '../cluster-client/errors.js';
import type { Answer, Status } from '../cluster-client/messages.js';

type Interruption = Answer<'ListInterruptions'>['interruptions'][number];

export interface CollectedStatus {
  /** The members in force. */
  readonly members: readonly { readonly node: string; readonly site: string; readonly kind: string }[];
  /** The status of each node that answered. */
  readonly views: readonly Pick<Status, 'node' | 'impairments'>[];
  readonly interruptions: readonly Interruption[];
}

/** A site has the state of its best node. */
const bestFirst: readonly SiteState[] = ['measuring', 'supporting', 'interrupted', 'impaired', 'silent'];

const secondsOf = (tai: TaiNs): number => Number(posixNsFromTai(tai, builtinLeapTable) / NS_PER_S);

export function publicStatusOf(
  collected: CollectedStatus,
): Pick<PublicStatus, 'service' | 'sites' | 'interruptions'> {
  const general = collected.interruptions.filter(({ scope }) => scope === 'all' || scope === 'site');
  const begun = general.filter(({ inForce }) => inForce);
  const stateOf = ({ node, site, kind }: CollectedStatus['members'][number]): SiteState => {
    if (begun.some(({ scope, name }) => scope === 'all' || name === site)) return 'interrupted';
    const view = collected.views.find((one) => one.node === node);
    if (view === undefined) return 'silent';
    if (view.impairments.length > 0) return 'impaired';
    return kind === 'full' ? 'measuring' : 'supporting';
  };
  const sites = [...new Set(collected.members.map(({ site }) => site))].sort().map((site) => {
    const here = collected.members.filter((member) => member.site === site);
    // A healthy witness does not make up for a node that measures.
    const full = here.filter(({ kind }) => kind === 'full');
    const states = (full.length > 0 ? full : here).map(stateOf);
    return { site, state: bestFirst.find((state) => states.includes(state)) ?? 'silent' };
  });
  return {
    service:
      collected.views.length === 0
        ? 'unreachable'
        : serviceOf(
            sites.map(({ state }) => state),
            begun,
          ),
    sites,
    interruptions: general.map(({ scope, name, fromTaiNs, untilTaiNs, final }) => ({
      site: scope === 'site' ? name : null,
      from: secondsOf(fromTaiNs),
      until: untilTaiNs === 0n ? null : secondsOf(untilTaiNs),
      final,
    })),
  };
}

function serviceOf(sites: readonly SiteState[], begun: readonly Interruption[]): ServiceState {
  const whole = begun.filter(({ scope }) => scope === 'all');
  if (whole.length > 0) return whole.some(({ final }) => final) ? 'ended' : 'interrupted';
  if (!sites.includes('measuring')) return 'impaired';
  return sites.every((state) => state === 'measuring' || state === 'supporting') ? 'operating' : 'reduced';
}

/**
 * If no node answers, that is a valid status too, and the one that visitors most want to see.
 * @throws RpcError if the caller is rejected, which says nothing about the service
 * @throws CliError usage if a member is not among the endpoints, and so would be shown as silent
 */
export async function collectStatus(
  connection: Connection,
): Promise<Omit<CollectedStatus, 'views'> & { readonly views: readonly Status[] }> {
  const answers = await connection.callAll('GetStatus', {});
  const views = answers.flatMap((answer) => ('value' in answer ? [answer.value] : []));
  const [newest] = views.toSorted((a, b) => Number(b.logSize) - Number(a.logSize));
  if (newest === undefined) {
    for (const answer of answers) if ('error' in answer && !answer.error.retryable) throw answer.error;
    return { members: [], views, interruptions: [] };
  }
  const members = newest.nodes.filter(({ inForce }) => inForce);
  const missing = members.find(({ node }) => answers.every((answer) => answer.node !== node));
  if (missing !== undefined)
    throw usageError(
      `add ${missing.node}=HOST:PORT, its administration listener, to --endpoints or the context: the page is about every member`,
    );
  return { members, views, ...(await connection.call('ListInterruptions', {})).value };
}
