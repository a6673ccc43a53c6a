/** Reduces the nodes' answers to the public status: sites and their states, and nothing about a TSA or a subscriber. */

import type { PublicStatus, ServiceState, SiteState } from '../public/status.js';
import { builtinLeapTable, posixNsFromTai } from '../time/leap-table.js';
import { NS_PER_S, taiNs } from '../time/types.js';
import type { GetStatusResponse__Output as View } from '../wire/gen/taa/v1/GetStatusResponse.js';
import type { Interruption__Output as Interruption } from '../wire/gen/taa/v1/Interruption.js';

export interface CollectedStatus {
  /** The members in force. */
  readonly members: readonly { readonly node: string; readonly site: string; readonly kind: string }[];
  /** The status of each node that answered. */
  readonly views: readonly Pick<View, 'node' | 'impairments'>[];
  readonly interruptions: readonly Interruption[];
}

/** A site has the state of its best node. */
const bestFirst: readonly SiteState[] = ['measuring', 'supporting', 'interrupted', 'impaired', 'silent'];

const secondsOf = (tai: string): number =>
  Number(posixNsFromTai(taiNs(BigInt(tai)), builtinLeapTable) / NS_PER_S);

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
      until: untilTaiNs === '0' ? null : secondsOf(untilTaiNs),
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
