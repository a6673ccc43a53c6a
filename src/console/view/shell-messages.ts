/** The messages of the shell, the frame that surrounds every page of the console. */

import { bilingual } from './language.js';

export const shellMessages = bilingual({
  en: {
    product: 'Time Assessment Authority',
    skip: 'Skip to the content',
    pages: 'Pages',
    language: 'Language',
    dark: 'Dark colours',
    pause: 'Pause updates',
    paused: 'Updates are paused',
    loading: 'Loading…',
    retry: 'Try again',
    cancel: 'Cancel',
    close: 'Close',
    unsigned: 'Nothing is signed until you confirm it in the terminal.',
    longReason: (bytes: number, most: number) =>
      `The reason is too long: it has ${bytes} bytes, and ${most} are allowed. A Japanese character takes 3.`,
    noReason: 'Enter a reason. Spaces alone are not enough.',
    signed: {
      title: 'The order is signed, and waits for the cluster',
      text: 'Nothing more is needed in the terminal. Without a majority of the nodes, the answer can take half a minute.',
    },
    confirm: 'Confirm in the terminal',
    confirmHow:
      'The terminal in which the console runs shows what will be signed. Read it, and type its number there.',
    withdrawn: 'If you had confirmed it already, the order may still take effect.',
    roles: {
      admin: 'administrator',
      operator: 'operator',
      'security-officer': 'security officer',
      auditor: 'auditor',
      subscriber: 'subscriber',
    },
    failures: {
      unreachable: {
        title: 'The cluster does not answer',
        remedy:
          'The console goes on trying. If this lasts, check the network of this computer. Staff of the TAA then run taactl doctor.',
      },
      unpublished: {
        title: 'The TAA cannot prove this yet',
        remedy:
          'It needs records that the TAA cannot publish while it is out of service. Try again once the Overview shows that the TAA is back.',
      },
      denied: {
        title: 'You are not permitted to do this',
        remedy: 'The console has the rights of your certificate, like taactl.',
      },
      failed: { title: 'That did not work', remedy: '' },
      closed: {
        title: 'The console does not answer',
        remedy:
          'Reload this page. If that fails, the console has ended: start it again with taactl console, and open the new address.',
      },
      stranger: {
        title: 'This tab has no key to the console',
        remedy: 'Open the whole address that the terminal shows.',
      },
    },
    asOf: (time: string) => `What you see is from ${time}.`,
    done: (leaf: number) => `The order is in force, as record ${leaf}.`,
    waits: (leaf: number, missing: number) =>
      `The order is record ${leaf}, and waits for ${missing} more ${missing === 1 ? 'signature' : 'signatures'}.`,
    recorded: (leaf: number) => `The order has reached the log, as record ${leaf}.`,
    showRecord: 'Show the record',
    unknown: {
      title: 'The outcome is not known yet: the order may still take effect',
      text: 'The order is signed and sent, but no majority of the nodes has confirmed it. Do not give the order again. This dialog follows the order until it is decided or has expired.',
      ifClosed: 'Closing this dialog does not withdraw the order. The Log then shows whether it took effect.',
    },
    expired: {
      title: 'The order has expired, and is not in the log',
      text: 'If the order is still needed, give it again.',
      lateStop:
        'A site that is cut off may have carried out the stop, and would record it once it is back. This dialog goes on looking for that record.',
    },
    saved: (name: string) => `Downloaded ${name}`,
  },
  ja: {
    product: 'タイムアセスメント機関',
    skip: '本文へ移動',
    pages: 'ページ',
    language: '言語',
    dark: 'ダークモード',
    pause: '自動更新を一時停止',
    paused: '自動更新を一時停止しています',
    loading: '読み込み中…',
    retry: '再試行',
    cancel: 'キャンセル',
    close: '閉じる',
    unsigned: '端末で確認するまで、署名は行われません。',
    longReason: (bytes, most) =>
      `理由が長すぎます（${bytes} バイト）。${most} バイト以内にしてください。日本語は 1 文字が 3 バイトです。`,
    noReason: '理由を入力してください。空白だけでは理由になりません。',
    signed: {
      title: '指示に署名しました。クラスタの応答を待っています',
      text: '端末での操作は完了しています。過半数のノードが応答しない場合は、30 秒ほどかかることがあります。',
    },
    confirm: '端末で確認してください',
    confirmHow:
      'コンソールを起動した端末に、署名する内容が表示されています。内容を確かめ、表示された番号を端末に入力してください。',
    withdrawn: '端末で確認済みの場合、指示が実行されることがあります。',
    roles: {
      admin: '管理者',
      operator: '運用者',
      'security-officer': 'セキュリティ責任者',
      auditor: '監査人',
      subscriber: '加入者',
    },
    failures: {
      unreachable: {
        title: 'クラスタが応答しません',
        remedy:
          '接続を試み続けています。続く場合は、この端末のネットワークを確認してください。TAA の担当者は、次に taactl doctor --language ja を実行します。',
      },
      unpublished: {
        title: '証拠をまだ取得できません',
        remedy:
          'TAA のサービスが停止しているため、必要な記録がまだ公開されていません。「概要」で復旧を確認してから、もう一度お試しください。',
      },
      denied: {
        title: 'この操作の権限がありません',
        remedy: 'コンソールの権限は、taactl と同じく証明書で決まります。',
      },
      failed: { title: '処理できませんでした', remedy: '' },
      closed: {
        title: 'コンソールが応答しません',
        remedy:
          'このページを再読み込みしてください。表示できない場合は、コンソールが終了しています。taactl console で起動し直し、新しいアドレスを開いてください。',
      },
      stranger: {
        title: 'このタブにはコンソールの鍵がありません',
        remedy: '端末に表示されたアドレスを、省略せずに開いてください。',
      },
    },
    asOf: (time) => `表示は ${time} 時点のものです。`,
    done: (leaf) => `指示を実行しました（記録番号 ${leaf}）。`,
    waits: (leaf, missing) => `指示を記録しました（記録番号 ${leaf}）。あと ${missing} 名の署名が必要です。`,
    recorded: (leaf) => `指示はログに記録されています（記録番号 ${leaf}）。`,
    showRecord: '記録を表示',
    unknown: {
      title: '結果はまだ不明です。指示は、これから実行される可能性があります',
      text: '指示は署名して送信しましたが、過半数のノードの確認が得られていません。同じ指示を出し直さないでください。結果が確定するか期限が切れるまで、この画面で確認を続けます。',
      ifClosed: 'この画面を閉じても、指示は取り下げられません。実行されたかどうかは「ログ」で確認できます。',
    },
    expired: {
      title: '指示は期限が切れました。ログには記録されていません',
      text: '必要であれば、指示を出し直してください。',
      lateStop:
        '孤立している拠点が停止を実行済みの場合は、その拠点の復帰後に記録されます。この画面で、その記録の確認を続けます。',
    },
    saved: (name) => `${name} をダウンロードしました`,
  },
});
