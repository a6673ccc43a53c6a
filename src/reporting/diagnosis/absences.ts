/**
 * The titles and remedies of the findings about a node that is down or cut off. No node reports these findings: they are inferred from
 * whether the operator's program and the node's peers can reach the node.
 */

import type { Bilingual } from '#base/language.js';

export type Absence = 'refuses' | 'silent' | 'hidden' | 'cutOff' | 'unconnected' | 'noMember';

export const absenceTexts = (
  node: string,
): Readonly<Record<Absence, { title: Bilingual; remedy: Bilingual }>> => ({
  refuses: {
    title: {
      en: `${node} is down: it refuses connections, and no peer hears it`,
      ja: `${node} が停止しています。接続を受け付けず、ほかのノードとも通信していません`,
    },
    remedy: {
      en: `On ${node}, run: \`systemctl status taad\``,
      ja: `${node} で \`systemctl status taad\` を実行して原因を調べ、ノードを起動してください。停止していた間の記録は、起動後に自動で取得されます。`,
    },
  },
  silent: {
    title: {
      en: `${node} is down or cut off: it does not answer, and no peer hears it`,
      ja: `${node} が停止しているか、孤立しています。応答がなく、ほかのノードとも通信していません`,
    },
    remedy: {
      en: `Check its power and its network. Then, on ${node}, run: \`systemctl status taad\``,
      ja: `電源とネットワークを確認してから、${node} で \`systemctl status taad\` を実行してください。ディスクやマシンを失った場合の手順は、docs/ja/members.md の「ノードの交換」にあります。`,
    },
  },
  hidden: {
    title: {
      en: `${node} does not answer from here, although a peer has just heard it`,
      ja: `${node} は直前までほかのノードと通信していましたが、この端末には応答しません`,
    },
    remedy: {
      en: 'If the node has just stopped, its peers notice that within seconds. If this message lasts, check its load, the address of its `listen.administration`, the firewalls on the way, and its TLS certificate.',
      ja: 'ノードが停止した直後であれば、数秒でほかのノードも検出します。この表示が続く場合は、ノードの負荷、`listen.administration` のアドレス、経路上のファイアウォール、ノードの TLS 証明書を確認してください。',
    },
  },
  cutOff: {
    title: {
      en: `${node} is cut off: it runs, but hears no peer, and no peer hears it`,
      ja: `${node} が孤立しています。動作していますが、どのノードとも通信できません`,
    },
    remedy: {
      en: 'Check the network of its site, and that `listen.peers` is open in both directions, for TCP and UDP.',
      ja: 'その拠点のネットワークと、`listen.peers` の TCP と UDP が双方向に開いていることを確認してください。',
    },
  },
  unconnected: {
    title: {
      en: `${node} is cut off: it has no TCP connection with any peer, although UDP passes`,
      ja: `${node} が孤立しています。UDP は通りますが、どのノードとも TCP で接続できていません`,
    },
    remedy: {
      en: 'Check that `listen.peers` is open for TCP in both directions.',
      ja: '`listen.peers` の TCP が双方向に開いていることを確認してください。',
    },
  },
  noMember: {
    title: {
      en: `${node} does not answer, and is not a member of the cluster`,
      ja: `${node} は応答せず、クラスタのメンバーでもありません`,
    },
    remedy: {
      en: `If ${node} was removed or lost, take it out of the endpoints of taactl.`,
      ja: `${node} が削除済み、または失われたノードであれば、taactl の接続先（endpoints）から外してください。`,
    },
  },
});

/** Follows the remedy if the missing nodes have cost the quorum. */
export const withoutMajority: Bilingual = {
  en: 'If too few nodes can come back, follow "The majority is lost" in docs/guides/recovery.md.',
  ja: '過半数のノードを復帰できない場合は、docs/ja/recovery.md の「過半数の喪失」に従ってください。',
};
